using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Mesh.Contracts;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>Returns the key of the next job.</summary>
/// <param name="service">The job's service.</param>
/// <param name="call">The job's call.</param>
/// <param name="context">The job's request context; null for none.</param>
internal delegate string ChooseJobKey(string service, RecordedCall call, RequestContext? context);

/// <summary>Chooses the keys of jobs. A stored format.</summary>
/// <remarks>The inbox compares an ID and a receiver, so it recognizes a repeated job only if that job gets the same key again.</remarks>
internal static class JobKeys
{
    public const int MaxChosenLength = 200;

    private const string Prefix = "mesh-job-";
    private const int IdBytes = 16;
    private const int ServiceBytes = 2;

    private static readonly ConcurrentDictionary<Type, bool> ChoosesPrefixesByType = new();

    /// <summary>Chooses new keys. They begin with the time, so that the store adds them at the end of its indexes.</summary>
    public static ChooseJobKey Unique { get; } = static (_, _, _) => $"{Prefix}{Guid.CreateVersion7():N}";

    /// <summary>Returns whether Mesh has chosen a key. A send filter may have put its own prefix in front.</summary>
    public static bool IsGenerated(string key) =>
        key.Length - Prefix.Length - (2 * IdBytes) is >= 0 and var start && key.AsSpan(start).StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Returns whether a filter implements <see cref="IMeshSendFilter.GetJobKeyPrefix"/>.</summary>
    public static bool ChoosesPrefixes(IMeshSendFilter filter) => ChoosesPrefixesByType.GetOrAdd(filter.GetType(), static type =>
    {
        var map = type.GetInterfaceMap(typeof(IMeshSendFilter));
        var index = Array.FindIndex(map.InterfaceMethods, method => method.Name == nameof(IMeshSendFilter.GetJobKeyPrefix));
        return map.TargetMethods[index].DeclaringType != typeof(IMeshSendFilter);
    });

    /// <summary>Returns the key of a job whose ID the application has chosen.</summary>
    /// <param name="id">The ID, with or without the prefix.</param>
    /// <param name="prefix">The prefix of the send filters; null for none.</param>
    /// <param name="filters">The send filters.</param>
    /// <param name="context">The caller's request context; null for none.</param>
    /// <exception cref="ArgumentException">The ID is invalid.</exception>
    /// <exception cref="InvalidOperationException">The IDs of two tenants could be equal.</exception>
    public static string FromChosenId(string id, string? prefix, IMeshSendFilter[] filters, RequestContext? context)
    {
        // Mesh cannot derive a prefix, because an identity can be one user of a tenant.
        if (prefix is null && context is not null && context.Identity != Guid.Empty && !filters.Any(ChoosesPrefixes))
        {
            throw new InvalidOperationException(
                "Cannot use a chosen job ID, because the caller has an identity, and no filter separates the IDs of tenants. Add a filter "
                + "whose IMeshSendFilter.GetJobKeyPrefix returns the tenant and a slash, or an empty string if all callers may share IDs.");
        }

        prefix ??= "";
        if (prefix is [.., var last] && char.IsLetterOrDigit(last))
        {
            throw new InvalidOperationException(
                "Cannot choose a job's ID, because the result of GetJobKeyPrefix ends with a letter or a digit. The IDs of two tenants could "
                + "then be equal. End the prefix with a separator, such as a slash.");
        }

        var own = id.StartsWith(prefix, StringComparison.Ordinal) ? id[prefix.Length..] : id;
        var isValid = !string.IsNullOrWhiteSpace(own) && own.Length <= MaxChosenLength && own[0] != '$' && !own.Any(char.IsControl)
            && RequestKey.FaultOf(own) is null && !own.Contains(Prefix, StringComparison.Ordinal);
        return isValid ? prefix + own : throw new ArgumentException(
            $"Invalid job ID ({own.Length} characters). Use 1 to {MaxChosenLength} characters of valid Unicode without control characters, "
            + $"for example a hash of a longer value. The ID must not be blank, begin with $, or contain '{Prefix}'. To cancel a job "
            + "whose ID Mesh has chosen, use CancelJob.",
            nameof(id));
    }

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

    /// <summary>Hashes everything that distinguishes two calls to one receiver.</summary>
    private static byte[] HashCall(string method, byte[] arguments, RequestContext? context)
    {
        using var content = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        content.AppendData(Encoding.UTF8.GetBytes($"\0{method}\0{context?.Identity ?? Guid.Empty:N}"));
        content.AppendData(DefaultArguments.Remove(arguments));
        return content.GetHashAndReset();
    }

    /// <summary>Returns the key that a name always leads to.</summary>
    private static string Derive(string name) =>
        Prefix + Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)).AsSpan(0, IdBytes));
}
