package io.quorate.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests which origins and host names are served.
class BrowserRulesTest {
  private static BrowserRules rules(@Nullable String cors, @Nullable String whitelist) {
    return new BrowserRules(
        cors == null ? List.of() : List.of(cors),
        whitelist == null ? List.of() : List.of(whitelist),
        List.of("db.test"));
  }

  private static HttpHeaders from(@Nullable String origin) {
    var headers = new DefaultHttpHeaders();
    return origin == null ? headers : headers.set("Origin", origin);
  }

  @ParameterizedTest
  @CsvSource(
      textBlock =
          """
          # status, TLS, Host, Origin, --cors, --host-whitelist
          200, false, any.test:2379,,,
          200, false, 127.0.0.1:2379, http://127.0.0.1:2379,,
          200, false, [::1]:2379, http://[::1]:2379,,
          200, false, localhost:80, http://localhost,,
          200, false, DB.test:2379, http://db.test:2379,,
          200, true, any.test, https://any.test,,
          403, false, 127.0.0.1:2379, http://page.test,,
          403, false, 127.0.0.1:2379, http://127.0.0.1:8080,,
          403, false, 127.0.0.1:2379, null,,
          403, true, db.test, http://db.test,,
          403, false, db.test, http://page.test.other.test, http://page.test,
          200, false, db.test, http://page.test, HTTP://page.test:80/,
          200, false, db.test, null, *,
          421, false, page.test:2379, http://page.test:2379,,
          421, false, page.test:2379, http://page.test:2379, *,
          421, false, 127.0.0.1.page.test, http://127.0.0.1.page.test,,
          200, false, page.test:2379, http://page.test:2379,, *
          200, false, listed.test:2379,,, listed.test
          421, false, 127.0.0.1:2379,,, listed.test
          421, false, '',,, listed.test
          200, true, any.test,,, listed.test
          """)
  void originAndHostDecide(
      int status,
      boolean isTls,
      String host,
      @Nullable String origin,
      @Nullable String cors,
      @Nullable String whitelist) {
    var refusal = rules(cors, whitelist).refusal(from(origin), host, isTls);
    assertThat(refusal == null ? 200 : refusal.status().code()).isEqualTo(status);
  }

  @ParameterizedTest
  @CsvSource({
    // Columns: whether the request is served, TLS, Host, further headers
    "false, false, page.test, Accept-Language",
    "true, false, db.test, Accept-Language",
    "true, false, 10.0.0.1, Accept-Language",
    "true, true, page.test, Accept-Language",
    "true, false, page.test, Accept-Language Sec-Fetch-Mode",
    "true, false, page.test, User-Agent",
  })
  void browserWithoutOriginNeedsAKnownHost(
      boolean isServed, boolean isTls, String host, String names) {
    var headers = new DefaultHttpHeaders();
    List.of(names.split(" ", -1)).forEach(name -> headers.set(name, "any"));
    assertThat(rules(null, null).refusal(headers, host, isTls) == null).isEqualTo(isServed);
  }

  @Test
  void onlyListedOriginsMayReadResponses() {
    var allow = "Access-Control-Allow-Origin";
    var rules = rules("http://page.test", null);
    assertThat(rules.responseHeaders(from("http://page.test")).get(allow))
        .isEqualTo("http://page.test");
    assertThat(rules.responseHeaders(from("http://other.test")).get(allow)).isNull();
    assertThat(rules("*", null).responseHeaders(from(null)).get(allow)).isEqualTo("*");
  }
}
