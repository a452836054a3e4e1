package io.quorate.system.tls;

import static io.quorate.system.tls.Draft.ca;
import static io.quorate.system.tls.Draft.leaf;
import static org.bouncycastle.asn1.x509.KeyPurposeId.anyExtendedKeyUsage;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_clientAuth;
import static org.bouncycastle.asn1.x509.KeyPurposeId.id_kp_serverAuth;

import io.quorate.api.tls.KeyAndChain;
import io.quorate.server.tls.Issuer;
import java.math.BigInteger;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificatePolicies;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PolicyConstraints;
import org.bouncycastle.asn1.x509.PolicyInformation;

/// A table of chains and their verdicts, with the CAs and the revocation list that they need.
final class Chains {
  /// A property of one end of a connection, such as dialing or having a revocation list. It decides
  /// which chains that end must refuse.
  enum Trait {
    ANY,
    DIALS,
    LISTENS,
    HAS_REVOCATION_LIST,
    HAS_ONLY_BORINGSSL,
  }

  /// @param cause a part of the message with which the ends that have the trait refuse the chain;
  ///   empty if all accept it
  record Row(String name, KeyAndChain sent, Trait refusedBy, String cause) {}

  private static final String FORBIDDEN = "which the name constraints";

  final List<Row> rows = new ArrayList<>();
  final List<X509Certificate> trusted = new ArrayList<>();
  final KeyAndChain root = trust(ca("root").selfSigned());
  final X509CRL revoked;

  Chains() {
    paths();
    dates();
    issuers();
    usages();
    names();
    nameConstraints();
    algorithms();
    extensions();
    revoked = revocations();
  }

  private KeyAndChain trust(KeyAndChain ca) {
    trusted.add(ca.certificate());
    return ca;
  }

  private void accepted(String name, KeyAndChain... sent) {
    refused(name, "", sent);
  }

  private void refused(String name, String cause, KeyAndChain... sent) {
    refused(name, Trait.ANY, cause, sent);
  }

  private void refused(String name, Trait by, String cause, KeyAndChain... sent) {
    var chain = Stream.of(sent).map(KeyAndChain::certificate).toList();
    rows.add(new Row(name, new KeyAndChain(sent[0].key(), chain), by, cause));
  }

  /// Each row needs a message of its own, because a node logs equal lines once.
  private Draft next(GeneralName... names) {
    return leaf("leaf " + rows.size(), names);
  }

  private void paths() {
    var upper = ca("upper").by(root);
    var lower = ca("lower").by(upper);
    accepted("signed by the root", next().by(root));
    accepted("CAs in any order", next().by(lower), root, upper, lower);
    accepted("trusted intermediate", next().by(trust(ca("team").by(ca("far").selfSigned()))));
    accepted("trusted itself", trust(next().selfSigned()));
    refused("missing intermediate", "unknown CA, \"CN=upper\"", next().by(lower), lower);
    refused("impostor", "signature does not match", next().by(ca("root").selfSigned()));
    var foreign = ca("foreign").selfSigned();
    refused("foreign root in the chain", "unknown CA, \"CN=foreign\"", next().by(foreign), foreign);
    var tangle = new ArrayList<>(List.of(next().by(foreign)));
    Stream.generate(() -> ca("foreign").keyOf(foreign).selfSigned()).limit(7).forEach(tangle::add);
    refused("CAs that sign each other", "unknown CA", tangle.toArray(KeyAndChain[]::new));
  }

  private void dates() {
    refused("expired", "expired at", next().expired().by(root));
    refused("early", "not valid before", next().from(Pki.inDays(1)).by(root));
    refused("expired and trusted itself", "expired at", trust(next().expired().selfSigned()));
    var sent = ca("sent").expired().by(root);
    refused("expired intermediate", "\"CN=sent\" expired", next().by(sent), sent);
    accepted("needless expired CA", next().by(root), sent);
    var old = trust(ca("old").expired().by(ca("far").selfSigned()));
    refused("expired trusted CA", "\"CN=old\" expired", next().by(old));
    var older = trust(ca("older").expired().by(ca("far").selfSigned()));
    refused("expired trusted CA in the chain", "\"CN=older\" expired", next().by(older), older);
    var rekeyed = trust(ca("rekeyed").expired().selfSigned());
    trust(ca("rekeyed").selfSigned());
    refused("CA renewed with a new key", "\"CN=rekeyed\" expired", next().by(rekeyed));
    var renewed = trust(ca("renewed").expired().selfSigned());
    trust(ca("renewed").keyOf(renewed).selfSigned());
    accepted("CA renewed with its key", next().by(renewed), renewed);
  }

  private void issuers() {
    var plain = leaf("plain").by(root);
    refused("signed by a leaf", "is not a CA", next().by(plain), plain);
    refused("signed by a trusted leaf", "is not a CA", next().by(trust(leaf("own").selfSigned())));
    accepted("root of version 1", next().by(trust(new Draft("first").selfSigned())));
    var first = new Draft("first below").by(root);
    refused("intermediate of version 1", "is not a CA", next().by(first), first);
    var lists = ca("lists").with(Extension.keyUsage, new KeyUsage(KeyUsage.cRLSign)).selfSigned();
    refused("CA that may not sign", "keyCertSign", next().by(trust(lists)));
    var last = ca("last").with(Extension.basicConstraints, new BasicConstraints(0)).selfSigned();
    accepted("within the path length", next().by(trust(last)));
    var further = ca("further").by(last);
    refused("beyond the path length", "path length", next().by(further), further);
  }

  private void usages() {
    var noClient = "lacks the extended key usage clientAuth";
    var noServer = "lacks the extended key usage serverAuth";
    refused("for servers", Trait.LISTENS, noClient, next().onlyFor(id_kp_serverAuth).by(root));
    refused("for clients", Trait.DIALS, noServer, next().onlyFor(id_kp_clientAuth).by(root));
    accepted("for any use", next().onlyFor(anyExtendedKeyUsage).by(root));
    var web = ca("web").onlyFor(id_kp_serverAuth).by(root);
    refused("CA for servers", Trait.LISTENS, "\"CN=web\" " + noClient, next().by(web), web);
    var staff = trust(ca("staff").onlyFor(id_kp_clientAuth).selfSigned());
    refused("root for clients", Trait.DIALS, "\"CN=staff\" " + noServer, next().by(staff));
    refused(
        "not for signatures",
        Trait.HAS_ONLY_BORINGSSL,
        "lacks the key usage digitalSignature",
        next()
            .key(Draft.keys("RSA", 2_048))
            .with(Extension.keyUsage, new KeyUsage(KeyUsage.keyEncipherment))
            .by(root));
  }

  private void names() {
    var cause = "but not for 127.0.0.1";
    refused("host as common name", Trait.DIALS, cause, new Draft("127.0.0.1").by(root));
    refused("address as DNS name", Trait.DIALS, cause, next().named(dns("127.0.0.1")).by(root));
    refused("other address", Trait.DIALS, cause, next().named(ip("127.0.0.2")).by(root));
    accepted("name with an underscore", next(dns("shop_store_1")).by(root));
  }

  private void nameConstraints() {
    var permitted =
        subtrees(dns("shop.test"), ip("127.0.0.0/8"), uri(".shop.test"), mail("shop.test"));
    var limits = new NameConstraints(permitted, subtrees(dns("pay.shop.test")));
    var shop = trust(ca("shop").with(Extension.nameConstraints, limits).selfSigned());
    accepted(
        "within the constraints",
        next(dns("DB.Shop.test"), uri("spiffe://a.shop.test:1/b"), mail("a@shop.test")).by(shop));
    for (var name :
        List.of(
            dns("workshop.test"),
            dns("a.pay.shop.test"),
            dns("*.shop.test"),
            ip("10.0.0.1"),
            ip("::1"),
            uri("spiffe://shop.test/a"),
            uri("urn:shop.test"),
            mail("a@bank.test"))) {
      refused("outside the constraints: " + name, FORBIDDEN, next(name).by(shop));
    }
    var branch = ca("branch").by(shop);
    refused("constraints from above", FORBIDDEN, next(dns("bank.test")).by(branch), branch);
    var bySubject =
        new NameConstraints(subtrees(new GeneralName(GeneralName.directoryName, "O=shop")), null);
    var office = ca("office").with(Extension.nameConstraints, bySubject).selfSigned();
    refused("constraints on subjects", "unsupported type", next().by(trust(office)));
  }

  private void algorithms() {
    refused("SHA-1", "signed with SHA1", next().signedWith("SHA1withECDSA").by(root));
    accepted(
        "SHA-1 in a root", next().by(trust(ca("aged").signedWith("SHA1withECDSA").selfSigned())));
    var sha = "SHA256withRSA";
    var rsa = trust(ca("rsa").key(Draft.keys("RSA", 1_024)).signedWith(sha).selfSigned());
    accepted("RSA", next().signedWith(sha).by(rsa));
    var weak = trust(ca("weak").key(Draft.keys("RSA", 768)).signedWith(sha).selfSigned());
    refused("short RSA key", "only 768 bits", next().signedWith(sha).by(weak));
    var edwards = ca("edwards").key(Draft.keys("Ed25519", 255)).by(root);
    accepted("Ed25519", next().signedWith("Ed25519").by(edwards), edwards);
  }

  private void extensions() {
    var id = new ASN1ObjectIdentifier("1.2.3.4");
    var cause = "unknown critical extension 1.2.3.4";
    refused("unknown extension", cause, next().with(id, DERNull.INSTANCE).by(root));
    var odd = trust(ca("odd").with(id, DERNull.INSTANCE).selfSigned());
    refused("unknown extension of a root", cause, next().by(odd));
    var policy = new CertificatePolicies(new PolicyInformation(id));
    var strict =
        ca("strict")
            .with(Extension.certificatePolicies, policy)
            .with(Extension.policyConstraints, new PolicyConstraints(BigInteger.ZERO, null))
            .by(root);
    accepted(
        "required policy", next().with(Extension.certificatePolicies, policy).by(strict), strict);
    refused("missing policy", "policy constraints", next().by(strict), strict);
  }

  private X509CRL revocations() {
    var by = Trait.HAS_REVOCATION_LIST;
    var leaver = next().by(root);
    refused("revoked", by, "is revoked", leaver);
    var sold = ca("sold").by(root);
    refused("revoked intermediate", by, "\"CN=sold\" with the serial", next().by(sold), sold);
    var closed = trust(ca("closed").by(root));
    refused("revoked trusted CA", by, "\"CN=closed\" with the serial", next().by(closed));
    var gone = trust(ca("gone").by(root));
    var desk = trust(ca("desk").by(gone));
    refused("trusted CA below a revoked one", by, "\"CN=gone\" with the serial", next().by(desk));
    var all = Stream.of(leaver, sold, closed, gone).map(KeyAndChain::certificate).toList();
    return new Issuer(root).revoke(List.of(), all);
  }

  private static GeneralSubtree[] subtrees(GeneralName... bases) {
    return Stream.of(bases).map(GeneralSubtree::new).toArray(GeneralSubtree[]::new);
  }

  static GeneralName dns(String name) {
    return new GeneralName(GeneralName.dNSName, name);
  }

  private static GeneralName ip(String address) {
    return new GeneralName(GeneralName.iPAddress, address);
  }

  private static GeneralName uri(String uri) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, uri);
  }

  private static GeneralName mail(String mailbox) {
    return new GeneralName(GeneralName.rfc822Name, mailbox);
  }
}
