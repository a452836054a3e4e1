package io.quorate.services.calls;

import io.quorate.services.rpc.Verdict;

/// One check on the way of a call to its service.

interface Stage {
  Verdict check(Call call);
}
