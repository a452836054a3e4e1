package io.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.FetchType;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.PersistenceContext;
import jakarta.persistence.Version;
import jakarta.servlet.Filter;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.data.domain.Page;
import org.springframework.data.domain.PageImpl;
import org.springframework.data.domain.PageRequest;
import org.springframework.data.domain.Pageable;
import org.springframework.data.domain.Sort;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/// Caches the entities of a real Hibernate, with and without `open-in-view`.
@Tag("slow")
@SuppressWarnings("NullAway") // JPA sets the fields of entities
class CacheJpaTest extends Applications {
  private static final AtomicInteger QUERIES = new AtomicInteger();
  private static final Timestamp HARVEST = Timestamp.valueOf("2026-03-01 10:00:00.123456");

  private ApplicationContext context;
  private Products products;
  private int tests;

  @Entity(name = "Label")
  public static class Label {
    @Id String name;
  }

  @Entity(name = "Product")
  public static class Product {
    @Id String name;
    @Version int version;
    int price;
    Date harvest = HARVEST;

    @ManyToMany(fetch = FetchType.EAGER)
    private Set<Label> labels = new HashSet<>();

    /// A getter that shows its field in another form and order.
    public List<String> getLabels() {
      return labels.stream().map(each -> each.name).sorted().toList();
    }
  }

  @Entity(name = "Shelf")
  public static class Shelf {
    @Id String name;
    @ManyToMany List<Product> products = new ArrayList<>();

    @ManyToOne(fetch = FetchType.LAZY)
    Label label;
  }

  @Transactional
  public static class Products {
    @PersistenceContext EntityManager database;

    public void fill() {
      var tea = new Product();
      tea.name = "tea";
      tea.price = 100;
      var shelf = new Shelf();
      shelf.name = "top";
      for (var name : List.of("green", "loose", "new", "unused")) {
        shelf.label = new Label();
        shelf.label.name = name;
        database.persist(shelf.label);
        tea.labels.add(shelf.label);
      }
      tea.labels.remove(shelf.label);
      shelf.products.add(tea);
      database.persist(tea);
      database.persist(shelf);
    }

    @Transactional(readOnly = true)
    public Product stored(String name) {
      return database.find(Product.class, name);
    }

    @Cacheable("products")
    @Transactional(readOnly = true)
    public Product of(String name) {
      QUERIES.incrementAndGet();
      return stored(name);
    }

    @Cacheable(cacheNames = "products", sync = true)
    @Transactional(readOnly = true)
    public Product once(String name) {
      return of(name);
    }

    @Cacheable("pages")
    public Page<Product> page(Pageable page) {
      return new PageImpl<>(List.of(of("tea")), page, 41);
    }

    @Cacheable("shelves")
    public Shelf shelf(String name) {
      return database.find(Shelf.class, name);
    }

    @CachePut(cacheNames = "products", key = "#p0")
    public Product change(String name, int price) {
      var product = stored(name);
      product.price = price;
      return product;
    }
  }

  @EnableCaching(order = 0)
  @EnableTransactionManagement(order = 1)
  static class Shop {
    @Bean
    LocalContainerEntityManagerFactoryBean entityManagerFactory() {
      var factory = new LocalContainerEntityManagerFactoryBean();
      factory.setDataSource(new DriverManagerDataSource("jdbc:h2:mem:jpa;DB_CLOSE_DELAY=-1"));
      factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
      factory.setJpaPropertyMap(Map.of("hibernate.hbm2ddl.auto", "create"));
      factory.setManagedTypes(
          PersistenceManagedTypes.of(
              Label.class.getName(), Product.class.getName(), Shelf.class.getName()));
      return factory;
    }

    @Bean
    JpaTransactionManager transactionManager(EntityManagerFactory factory) {
      return new JpaTransactionManager(factory);
    }

    @Bean
    Products products() {
      return new Products();
    }
  }

  @BeforeEach
  void begin() {
    context =
        start(
            Shop.class,
            "spring.cache.quorate.enabled=true",
            "spring.cache.quorate.lookup-timeout=30s",
            "quorate.namespace=" + ++tests + "/");
    products = context.getBean(Products.class);
    products.fill();
    context.getBean(CacheManager.class).getCache("products").get("tea"); // shows a revision
    QUERIES.set(0);
  }

  private void withPersistenceContext(Runnable work) {
    var factory = context.getBean(EntityManagerFactory.class);
    try (var manager = factory.createEntityManager()) {
      TransactionSynchronizationManager.bindResource(factory, new EntityManagerHolder(manager));
      work.run();
    } finally {
      TransactionSynchronizationManager.unbindResource(factory);
    }
  }

  private void inRequest(Runnable work) throws Exception {
    context
        .getBean("quorateRequestStartFilter", Filter.class)
        .doFilter(null, null, (request, response) -> withPersistenceContext(work));
  }

  private void inTransaction(Runnable work) {
    new TransactionTemplate(context.getBean(PlatformTransactionManager.class))
        .executeWithoutResult(status -> work.run());
  }

  @Test
  void entityThatARequestHasReadBeforeAChangeIsNotStored() throws Exception {
    for (Consumer<String> load :
        List.<Consumer<String>>of(
            products::of, products::once, name -> inTransaction(() -> products.of(name)))) {
      int next = products.stored("tea").price + 1;
      inRequest(() -> {
        products.stored("tea");
        CompletableFuture.runAsync(
                () -> {
                  products.change("tea", next);
                  context.getBean(CacheManager.class).getCache("products").evict("tea");
                })
            .join();
        load.accept("tea");
      });
      assertThat(products.of("tea").price).isEqualTo(next);
    }
  }

  @Test
  void loadIsStoredOnlyIfTheStartOfItsPersistenceContextIsKnown() throws Exception {
    withPersistenceContext(() -> products.of("tea"));
    inRequest(() -> products.of("tea"));
    inRequest(() -> products.of("tea"));
    assertThat(QUERIES).hasValue(2);
  }

  @Test
  void putInATransactionStoresTheEntityAsItWasCommitted() {
    inTransaction(() -> products.change("tea", 200));
    assertThat(products.of("tea"))
        .extracting("price", "version")
        .containsExactly(200, products.stored("tea").version);
    assertThat(QUERIES).hasValue(0);
  }

  @Test
  void pagesOfEntitiesAreCached() {
    for (var page : List.of(PageRequest.of(1, 20, Sort.by("name")), Pageable.unpaged())) {
      products.page(page);
      var hit = products.page(page);
      assertThat(hit.getPageable()).isEqualTo(page);
      assertThat(hit.getTotalElements()).isEqualTo(41);
      assertThat(hit.getContent().get(0).getLabels()).containsExactly("green", "loose", "new");
      assertThat(hit.getContent().get(0).harvest).isEqualTo(HARVEST);
    }
    assertThat(QUERIES).hasValue(2);
  }

  @Test
  void lazyPartsAreNeitherLoadedNorCached() {
    inTransaction(() -> {
      var shelf = products.shelf("top");
      assertThat(Hibernate.isInitialized(shelf.products)).isFalse();
      assertThat(Hibernate.isInitialized(shelf.label)).isFalse();
    });
    assertThat(context.getBean(CacheManager.class).getCache("shelves").get("top")).isNull();
  }
}
