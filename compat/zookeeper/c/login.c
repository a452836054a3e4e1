// Logs in with ZooKeeper's C client, creates a znode that only its creator may use, and prints the znode's ACL.
//
// Usage: login ADDRESSES MECHANISM SERVER_NAME USER PASSWORD_FILE

#include <sasl/sasl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#include <zookeeper.h>

static void require(int result) {
  if (result != ZOK) {
    puts(zerror(result));
    exit(1);
  }
}

// The client has no event for a failed login.
static void await_login(zhandle_t *client) {
  while (zoo_state(client) != ZOO_CONNECTED_STATE) {
    require(zoo_state(client) == ZOO_AUTH_FAILED_STATE ? ZAUTHFAILED : ZOK);
    usleep(10000);
  }
}

int main(int count, char **arguments) {
  if (count != 6 || sasl_client_init(NULL) != SASL_OK) {
    return 2;
  }
  zoo_sasl_params_t login = {
      .service = "zookeeper",
      .mechlist = arguments[2],
      .host = arguments[3],
      .callbacks = zoo_sasl_make_basic_callbacks(arguments[4], NULL, arguments[5]),
  };
  zhandle_t *client = zookeeper_init_sasl(arguments[1], NULL, 30000, NULL, NULL, 0, NULL, &login);
  if (client == NULL) {
    return 2;
  }
  await_login(client);

  char path[64];
  require(zoo_create(client, "/c-", "", 0, &ZOO_CREATOR_ALL_ACL, ZOO_EPHEMERAL_SEQUENTIAL, path, sizeof path));
  require(zoo_set(client, path, "changed", 7, 0));
  struct ACL_vector acl;
  struct Stat stat;
  require(zoo_get_acl(client, path, &acl, &stat));
  for (int i = 0; i < acl.count; i++) {
    printf("%s:%s\n", acl.data[i].id.scheme, acl.data[i].id.id);
  }
  return zookeeper_close(client) == ZOK ? 0 : 1;
}
