// This file lets verdict.go declare functions without a body.
