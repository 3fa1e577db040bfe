using System.Collections.Immutable;
using System.IO.Hashing;
using System.Text;
using Akka.DistributedData;

namespace Mesh.Upstreams;

/// <summary>
/// Maps entries to buckets of the distributed data. Each bucket is small enough for one message, because replicas that differ
/// send each other whole buckets.
/// </summary>
internal static class EntryBuckets
{
    /// <summary>The largest size of a bucket, as counted by <see cref="SizeOf"/>.</summary>
    public const int MaxBucketBytes = 28 * 1024;

    /// <summary>
    /// The buckets that may be kept on disk: those of registered entries, not those of entries that nodes publish about
    /// themselves.
    /// </summary>
    public const string DurableKeys = "upstreams-*";

    private const int Buckets = 128;
    private const int DeclaredBuckets = 32;
    private const int DoubtsBuckets = 8;
    private const int ResolvedBuckets = 32;

    // Bytes for a register and its place in a dictionary.
    private const int Overhead = 100;

    // Bytes for a server's address, port and weight.
    private const int ServerOverhead = 48;

    private static readonly ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> Registered = Keys("upstreams", Buckets);
    private static readonly ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> Declared = Keys("declared", DeclaredBuckets);
    private static readonly ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> Suspects = Keys("doubts", DoubtsBuckets);
    private static readonly ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> Found = Keys("resolved", ResolvedBuckets);

    /// <summary>All buckets.</summary>
    public static IEnumerable<LWWDictionaryKey<string, UpstreamEntry>> All => [.. Registered, .. Declared, .. Suspects, .. Found];

    /// <summary>The buckets of resolved DNS names.</summary>
    public static IEnumerable<LWWDictionaryKey<string, UpstreamEntry>> Resolved => Found;

    /// <summary>The bucket of an entry.</summary>
    public static LWWDictionaryKey<string, UpstreamEntry> Of(string key) =>
        EntryKey.NodeOf(key) is null ? In(Registered, key) : In(Declared, key);

    /// <summary>The bucket of the instances that a node finds suspect.</summary>
    public static LWWDictionaryKey<string, UpstreamEntry> OfSuspects(string node) => In(Suspects, node);

    /// <summary>The bucket of a DNS name: of its servers, and of the reason why it can't be resolved.</summary>
    public static LWWDictionaryKey<string, UpstreamEntry> OfResolved(string key) => In(Found, key);

    /// <summary>Whether an entry fits in a bucket, in place of the one with the same key.</summary>
    /// <param name="bucket">The bucket's entries.</param>
    /// <param name="key">The entry's key.</param>
    /// <param name="entry">The entry.</param>
    public static bool HasRoom(IEnumerable<KeyValuePair<string, UpstreamEntry>> bucket, string key, UpstreamEntry entry) =>
        bucket.Where(other => other.Key != key).Sum(other => SizeOf(other.Key, other.Value)) + SizeOf(key, entry) <= MaxBucketBytes;

    /// <summary>The approximate size of an entry in its bucket, in bytes.</summary>
    public static int SizeOf(string key, UpstreamEntry entry) => Overhead + (2 * key.Length) + entry switch
    {
        InstanceEntry { Instance: var instance } =>
            instance.Address.OriginalString.Length + instance.Zone.Length + InstanceValidator.BytesOf(instance.Metadata),
        SettingsEntry settings => InstanceValidator.BytesOf(settings.Settings),
        SuspectsEntry doubts => doubts.Instances.Sum(instance => instance.Length + 1),
        ResolvedEntry resolved => resolved.Node.Length + resolved.Servers.Sum(server => ServerOverhead + server.Host.Length),
        UnresolvedEntry unresolved => unresolved.Node.Length + (2 * unresolved.Fault.Length),
        UnknownEntry unknown => unknown.Bytes.Length,
        _ => 0,
    };

    private static LWWDictionaryKey<string, UpstreamEntry> In(
        ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> buckets, string key) =>
        buckets[(int)(XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(key)) % (ulong)buckets.Length)];

    private static ImmutableArray<LWWDictionaryKey<string, UpstreamEntry>> Keys(string name, int count) =>
        [.. Enumerable.Range(0, count).Select(number => new LWWDictionaryKey<string, UpstreamEntry>($"{name}-{number:000}"))];
}
