using System.Security.Cryptography;
using System.Text;
using Mesh.Contracts;

namespace Mesh.Capabilities;

/// <summary>Returns the key of the next job.</summary>
/// <param name="service">The job's service.</param>
/// <param name="call">The job's call.</param>
/// <param name="context">The job's request context; null for none.</param>
internal delegate string ChooseJobKey(string service, RecordedCall call, RequestContext? context);

/// <summary>Chooses the keys of jobs. A stored format.</summary>
/// <remarks>The inbox compares an ID and a receiver, so it recognizes a repeated job only if that job gets the same key again.</remarks>
internal static class JobKeys
{
    private const string Prefix = "mesh-job-";
    private const int IdBytes = 16;
    private const int ServiceBytes = 2;

    private static readonly int Length = Prefix.Length + (2 * IdBytes);

    /// <summary>Chooses new keys. They begin with the time, so that the store adds them at the end of its indexes.</summary>
    public static ChooseJobKey Unique { get; } = static (_, _, _) => $"{Prefix}{Guid.CreateVersion7():N}";

    /// <summary>Returns whether Mesh has chosen a key. A send filter may have put its own prefix in front.</summary>
    public static bool IsJobKey(string key) =>
        key.Length >= Length && key.AsSpan(key.Length - Length).StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Replaces the last digits of a key with a hash of its service, so that a cancellation can detect another service.</summary>
    public static string BindToService(string key, string service) =>
        key[..^(2 * ServiceBytes)] + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(service)).AsSpan(0, ServiceBytes));

    /// <summary>Chooses the keys for one send with a message ID. Only an equal job gets the same key in a later send.</summary>
    public static ChooseJobKey FromMessageId(string messageId)
    {
        Dictionary<(string Service, string Call), int>? counts = null; // most sends have no job
        return (service, call, context) =>
        {
            counts ??= [];
            var hash = Convert.ToHexStringLower(HashCall(call.Method, call.Arguments, context));
            var position = counts[(service, hash)] = counts.GetValueOrDefault((service, hash)) + 1;
            return Derive(FormattableString.Invariant($"{service}\0{hash}\0{position}\0{messageId}"));
        };
    }

    /// <summary>Chooses the keys for a running message. An equal job gets the same key in each attempt of that message.</summary>
    public static ChooseJobKey FromRunningMessage(CallingRequest running) => (service, call, context) =>
    {
        var id = running.NextId(service, key: null, HashCall(call.Method, call.Arguments, context));
        return Derive(ParsedRequestId.Parse(id).CallName);
    };

    /// <summary>Hashes everything that distinguishes two calls to one receiver.</summary>
    public static byte[] HashCall(string method, byte[] arguments, RequestContext? context)
    {
        using var content = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        content.AppendData(Encoding.UTF8.GetBytes($"\0{method}\0{context?.Identity ?? Guid.Empty:N}"));
        content.AppendData(arguments);
        return content.GetHashAndReset();
    }

    private static string Derive(string name) =>
        Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, IdBytes));
}
