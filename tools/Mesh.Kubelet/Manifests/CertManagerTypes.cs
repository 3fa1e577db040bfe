using k8s.Models;

namespace Mesh.Kubelet.Manifests;

/// <summary>cert-manager's <c>Certificate</c>, with the members that the manifests use.</summary>
internal sealed class Certificate
{
    public string ApiVersion { get; set; } = "";

    public string Kind { get; set; } = "";

    public V1ObjectMeta Metadata { get; set; } = new();

    public CertificateSpec Spec { get; set; } = new();
}

/// <summary>What a certificate is for.</summary>
internal sealed class CertificateSpec
{
    public string SecretName { get; set; } = "";

    public IssuerReference IssuerRef { get; set; } = new();

    public bool IsCA { get; set; }

    public string CommonName { get; set; } = "";

    public string Duration { get; set; } = "";

    public List<string> Uris { get; set; } = [];

    public List<string> DnsNames { get; set; } = [];

    public List<string> Usages { get; set; } = ["digital signature", "key encipherment"];

    public CertificatePrivateKey PrivateKey { get; set; } = new();
}

/// <summary>Which issuer signs a certificate.</summary>
internal sealed class IssuerReference
{
    public string Name { get; set; } = "";
}

/// <summary>The kind of a certificate's key.</summary>
internal sealed class CertificatePrivateKey
{
    public string Algorithm { get; set; } = "RSA";

    public int Size { get; set; } = 2048;

    public string RotationPolicy { get; set; } = "Always";
}

/// <summary>cert-manager's <c>Issuer</c>, of the two kinds that the manifests use.</summary>
internal sealed class Issuer
{
    public string ApiVersion { get; set; } = "";

    public string Kind { get; set; } = "";

    public V1ObjectMeta Metadata { get; set; } = new();

    public IssuerSpec Spec { get; set; } = new();
}

/// <summary>How an issuer signs: with the key that it certifies, or with that of an authority.</summary>
internal sealed class IssuerSpec
{
    public Dictionary<string, string>? SelfSigned { get; set; }

    public AuthorityReference? Ca { get; set; }
}

/// <summary>The secret with an authority's certificate and key.</summary>
internal sealed class AuthorityReference
{
    public string SecretName { get; set; } = "";
}
