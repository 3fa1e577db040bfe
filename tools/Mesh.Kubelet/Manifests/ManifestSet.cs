using k8s;
using k8s.Models;

namespace Mesh.Kubelet.Manifests;

/// <summary>What a user sends to Kubernetes.</summary>
internal sealed class ManifestSet
{
    private static readonly Dictionary<string, Type> CertManagerTypes = new()
    {
        ["cert-manager.io/v1/Certificate"] = typeof(Certificate),
        ["cert-manager.io/v1/Issuer"] = typeof(Issuer),
    };

    private readonly List<object> _documents;

    private ManifestSet(List<object> documents) => _documents = documents;

    internal int Count => _documents.Count;

    internal V1StatefulSet Nodes => All<V1StatefulSet>().Single();

    /// <summary>Reads a file of YAML documents. A member that their types don't have, or have with another type, is a fault.</summary>
    internal static ManifestSet Read(string file) => new(KubernetesYaml.LoadAllFromString(File.ReadAllText(file), CertManagerTypes, strict: true));

    internal IEnumerable<T> All<T>() => _documents.OfType<T>();
}
