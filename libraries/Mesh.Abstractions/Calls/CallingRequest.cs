using System.Security.Cryptography;
using System.Text;
using Mesh.TypedServices;

namespace Mesh.Contracts;

/// <summary>
/// Creates the ids of the calls that a retryable request makes to other services. Each run of the request gives its calls the same names,
/// so a call that has already changed something gets its stored reply. Thread-safe.
/// </summary>
/// <param name="callerService">The request's service.</param>
/// <param name="callerKey">The request's key.</param>
/// <param name="mayHaveRun">Whether the request may have run before.</param>
/// <param name="id">The id that all attempts of the request share.</param>
/// <param name="run">Identifies this run of the request.</param>
internal sealed class CallingRequest(string callerService, string? callerKey, bool mayHaveRun, string id, long run)
{
    private const int HashBytes = 16; // two calls with the same hash would be treated as one call

    private NestedCalls? _calls; // created by the first call, because most requests make none

    /// <summary>Whether the request, and therefore its calls, may have run before.</summary>
    public bool MayHaveRun => mayHaveRun;

    /// <summary>Returns the id of the next call. Identical calls are distinguished by their order.</summary>
    public string NextId(string service, string? key, ReadOnlySpan<byte> payload)
    {
        var calls = Volatile.Read(ref _calls) ?? CreateCalls();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(calls.HashPrefix);
        hash.AppendData(Encoding.UTF8.GetBytes($"\0{service}\0{key?.Length}\0{key}"));
        hash.AppendData(DefaultArguments.RemoveFromCall(payload));
        Span<byte> digest = stackalloc byte[SHA256.HashSizeInBytes];
        hash.GetHashAndReset(digest);
        var callHash = Convert.ToHexStringLower(digest[..HashBytes]);
        return ParsedRequestId.FormatNestedCall(callHash, calls.NextIndex(callHash), run, calls.Origin);
    }

    private NestedCalls CreateCalls()
    {
        // The hash must not depend on the run of this request's own caller. If this request changes nothing, it has no stored reply, so it
        // runs again under a new id whenever that caller does.
        var parsed = ParsedRequestId.Parse(id);
        var created = new NestedCalls(Encoding.UTF8.GetBytes($"{callerService}\0{parsed.StableName}\0{callerKey}"), parsed.Origin);
        return Interlocked.CompareExchange(ref _calls, created, null) ?? created;
    }

    private sealed class NestedCalls(byte[] hashPrefix, string? origin)
    {
        private readonly Dictionary<string, int> _countsByHash = [];

        public byte[] HashPrefix => hashPrefix;

        public string? Origin => origin;

        public int NextIndex(string hash)
        {
            lock (_countsByHash)
            {
                var index = _countsByHash.GetValueOrDefault(hash);
                _countsByHash[hash] = index + 1;
                return index;
            }
        }
    }
}
