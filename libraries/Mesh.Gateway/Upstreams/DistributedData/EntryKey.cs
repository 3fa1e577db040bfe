namespace Mesh.Upstreams;

/// <summary>
/// Builds the keys of entries: <c>service</c> or <c>service/id</c>, prefixed with <c>node|</c> when a node declares the entry,
/// and <c>service name</c> for a DNS name.
/// </summary>
internal static class EntryKey
{
    private const char Separator = '|';

    public static string Settings(string service) => service;

    public static string Instance(string service, string id) => $"{service}/{id}";

    public static string Instance(UpstreamInstance instance) => Instance(instance.Service, instance.Id);

    /// <summary>The key of an entry that a node declares.</summary>
    public static string Declared(string node, string key) => $"{node}{Separator}{key}";

    /// <summary>The key of a node's gateway addresses.</summary>
    public static string Gateway(string node) => Declared(node, string.Empty);

    /// <summary>The key of the servers that a DNS name resolves to.</summary>
    public static string Resolved(string service, string name) => $"{service} {name}";

    /// <summary>The key of the reason why a DNS name can't be resolved.</summary>
    public static string Unresolved(string service, string name) => $"{service} ! {name}";

    /// <summary>The node that declares an entry; null for a registered one.</summary>
    public static string? NodeOf(string key) => key.IndexOf(Separator) is >= 0 and var at ? key[..at] : null;
}
