// Logs in with ZooKeeper's C client, creates a znode that only its creator may use, and prints the znode's ACL.
//
// Usage: login ADDRESSES MECHANISM SERVER_NAME USER PASSWORD_FILE

#include <sasl/sasl.h>
#include <semaphore.h>
#include <stdio.h>
#include <stdlib.h>
#include <zookeeper.h>

static sem_t settled;

static void on_event(zhandle_t *client, int type, int state, const char *path, void *context) {
  (void)client, (void)path, (void)context;
  if (type == ZOO_SESSION_EVENT && (state == ZOO_CONNECTED_STATE || state == ZOO_AUTH_FAILED_STATE)) {
    sem_post(&settled);
  }
}

static void require(zhandle_t *client, int result) {
  if (result != ZOK) {
    puts(zoo_state(client) == ZOO_AUTH_FAILED_STATE ? "the login has failed" : zerror(result));
    exit(1);
  }
}

int main(int count, char **arguments) {
  if (count != 6 || sem_init(&settled, 0, 0) != 0 || sasl_client_init(NULL) != SASL_OK) {
    return 2;
  }
  zoo_sasl_params_t login = {
      .service = "zookeeper",
      .mechlist = arguments[2],
      .host = arguments[3],
      .callbacks = zoo_sasl_make_basic_callbacks(arguments[4], NULL, arguments[5]),
  };
  zhandle_t *client = zookeeper_init_sasl(arguments[1], on_event, 30000, NULL, NULL, 0, NULL, &login);
  if (client == NULL || sem_wait(&settled) != 0) {
    return 2;
  }

  char path[64];
  require(client, zoo_create(client, "/c-", "", 0, &ZOO_CREATOR_ALL_ACL, ZOO_EPHEMERAL_SEQUENTIAL, path, sizeof path));
  require(client, zoo_set(client, path, "changed", 7, 0));
  struct ACL_vector acl;
  struct Stat stat;
  require(client, zoo_get_acl(client, path, &acl, &stat));
  for (int i = 0; i < acl.count; i++) {
    printf("%s:%s\n", acl.data[i].id.scheme, acl.data[i].id.id);
  }
  return zookeeper_close(client) == ZOK ? 0 : 1;
}
