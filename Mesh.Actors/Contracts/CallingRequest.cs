using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Mesh.Contracts;

/// <summary>
/// A request that may be retried, and whose service calls other services. Each retry gives these calls the same names, so that those which
/// changed something the first time get their stored replies. Thread-safe.
/// </summary>
/// <param name="request">The request.</param>
/// <param name="id">The id that all its attempts share, or the name of a stored call: see <see cref="NameOf"/>.</param>
/// <param name="run">Identifies one of its runs.</param>
internal sealed class CallingRequest(Request request, string id, long run)
{
    private const char Mark = '~'; // no other id begins with it and has a space
    private const char OriginMark = ':'; // between the run and the origin
    private const char StoredMark = '\n'; // between the name of a stored call and its origin; such a name never leaves its node
    private const int HashBytes = 16; // two calls with the same hash would be taken for one

    private readonly string _service = request.Service;
    private readonly string? _key = request.Key;

    // Most requests make no calls, so these are created by the first one.
    private byte[]? _name;
    private Dictionary<string, int>? _calls; // count of calls for each hash

    /// <summary>Whether it may have run before, and its calls with it.</summary>
    public bool MayHaveRun { get; } = request.MayHaveRun;

    /// <summary>
    /// Returns the name of the call that has an id: the same in each run of its caller. Null for ids of other requests.
    /// </summary>
    public static string? CallOf(string id) => id.StartsWith(Mark) && id.LastIndexOf(' ') is > 0 and var end ? id[..end] : null;

    /// <summary>Returns the request id under which a message or a reminder runs.</summary>
    /// <param name="name">Unique, and the same for each attempt.</param>
    /// <param name="origin">The origin under which the replies to its calls are stored; null if they are not stored.</param>
    public static string NameOf(string name, string? origin) => $"{name}{StoredMark}{origin}";

    /// <summary>
    /// Returns the message or the reminder for which a request was made, maybe through other services: while that exists, the request may
    /// come again. Null for none.
    /// </summary>
    public static string? OriginOf(string? id)
    {
        if (id is null)
        {
            return null;
        }

        var mark = id.StartsWith(Mark) && id.LastIndexOf(' ') is > 0 and var run ? id.IndexOf(OriginMark, run) : id.LastIndexOf(StoredMark);
        return mark < 0 || mark == id.Length - 1 ? null : id[(mark + 1)..];
    }

    /// <summary>Returns the id of the next call: its name, and the run. Equal calls are distinguished by their order.</summary>
    public string NextId(string service, string? key, ReadOnlySpan<byte> payload)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(_name ??= Encoding.UTF8.GetBytes($"{_service}\0{FixedPartOf(id)}\0{_key}"));
        hash.AppendData(Encoding.UTF8.GetBytes($"\0{service}\0{key?.Length}\0{key}"));
        hash.AppendData(payload);
        Span<byte> whole = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(whole);
        var call = Convert.ToHexStringLower(whole[..HashBytes]);
        int before;
        var calls = LazyInitializer.EnsureInitialized(ref _calls, static () => []);
        lock (calls)
        {
            calls[call] = 1 + (before = calls.GetValueOrDefault(call));
        }

        var origin = OriginOf(id);
        return string.Create(CultureInfo.InvariantCulture, $"{Mark}{call}-{before} {run:x}{(origin is null ? "" : OriginMark)}{origin}");
    }

    /// <summary>
    /// Returns the part of a request's id from which the names of its calls are derived. It is the same in each run of the service that
    /// sent the request: this one may have changed nothing, and then has no stored reply.
    /// </summary>
    private static string FixedPartOf(string id) => id.LastIndexOf(StoredMark) is >= 0 and var end ? id[..end] : CallOf(id) ?? id;
}
