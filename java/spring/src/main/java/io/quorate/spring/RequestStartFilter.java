package io.quorate.spring;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import java.io.IOException;
import org.springframework.core.Ordered;

/// Notes when a web request begins. With Spring Boot's `open-in-view`, a persistence context stays
/// open for the whole request, so a load may return an entity that is as old as the request.
record RequestStartFilter(QuorateCacheManager caches) implements Filter, Ordered {
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
      throws IOException, ServletException {
    var outer = ThreadTransactions.REQUEST.get();
    ThreadTransactions.REQUEST.set(outer != null ? outer : caches.now());
    try {
      chain.doFilter(request, response);
    } finally {
      ThreadTransactions.REQUEST.set(outer);
    }
  }
}
