package io.quorate.examples.jobs.service;

import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.scheduling.annotation.EnableScheduling;

/// The Spring Boot application that writes the reports. Quorate's starter provides its client and
/// ShedLock's `LockProvider`.
@SpringBootApplication
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "8s")
public class ReportService {

  public static void main(String[] arguments) {
    SpringApplication.run(ReportService.class, arguments);
    System.out.println("is up");
  }
}
