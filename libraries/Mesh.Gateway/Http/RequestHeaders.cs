using System.Globalization;
using System.Text;
using Mesh.Telemetry;
using Microsoft.Extensions.Primitives;

namespace Mesh.Gateway.Http;

/// <summary>Parses the headers of a request, or reports the one at fault. Pure. Each header is allowed only once.</summary>
internal static class RequestHeaders
{
    /// <summary>Reads the deadline, whether the request is idempotent, and the caller's own id for it.</summary>
    /// <returns>What is wrong; null if nothing is.</returns>
    internal static GatewayFault? ReadOptions(
        IHeaderDictionary headers, TimeSpan maxDeadline, out RequestOptions options)
    {
        var late = ReadDeadline(headers[GatewayHeaders.DeadlineMs], maxDeadline, out var deadline);
        var requiresIdempotence = headers[GatewayHeaders.Idempotent] == "required";
        var twice = ReadIdempotent(requiresIdempotence ? default : headers[GatewayHeaders.Idempotent], out var idempotent);
        var unnamed = ReadRequestId(headers[GatewayHeaders.RequestId], out var requestId);
        options = new() { Deadline = deadline, Idempotent = idempotent, RequestId = requestId, RequiresIdempotence = requiresIdempotence };
        return late ?? twice ?? unnamed;
    }

    /// <summary>Reads the key of a request that has none in its path; null when there is no such header.</summary>
    /// <returns>What is wrong; null if nothing is.</returns>
    internal static GatewayFault? ReadKey(StringValues values, out string? key)
    {
        key = null;
        if (values.Count == 0)
        {
            return null;
        }

        key = values[0] ?? string.Empty;
        return values.Count > 1
            ? Repeated(GatewayHeaders.Key, values)
            : KeySegment.FaultOfLength(Encoding.UTF8.GetByteCount(key));
    }

    /// <summary>Reads the request's id; null when there is no such header.</summary>
    /// <returns>What is wrong; null if nothing is.</returns>
    internal static GatewayFault? ReadRequestId(StringValues values, out string? id)
    {
        id = null;
        if (values.Count == 0)
        {
            return null;
        }

        var found = values[0] ?? string.Empty;
        if (values.Count > 1)
        {
            return Repeated(GatewayHeaders.RequestId, values);
        }

        if (!RequestOptions.IsRequestId(found) || Redaction.Finds(found))
        {
            return Wrong(GatewayHeaders.RequestId, found, $"1 to {RequestOptions.MaxRequestIdLength} visible ASCII characters");
        }

        id = found;
        return null;
    }

    private static GatewayFault? ReadDeadline(StringValues values, TimeSpan max, out TimeSpan? deadline)
    {
        deadline = null;
        if (values.Count == 0)
        {
            return null;
        }

        var maxMs = (long)max.TotalMilliseconds;
        if (values.Count > 1
            || !long.TryParse(values[0], NumberStyles.None, CultureInfo.InvariantCulture, out var ms)
            || ms < 1 || ms > maxMs)
        {
            var fault = Wrong(
                GatewayHeaders.DeadlineMs, values.ToString(), $"a whole number from 1 to {maxMs} (mesh.requests.max-deadline)");
            return GatewayFault.Rejected(Reason.InvalidDeadline, fault.Detail);
        }

        deadline = TimeSpan.FromMilliseconds(ms);
        return null;
    }

    private static GatewayFault? ReadIdempotent(StringValues values, out bool? idempotent)
    {
        idempotent = values.Count == 0 ? null : values[0] == "true";
        return values.Count == 0 || (values.Count == 1 && values[0] is "true" or "false")
            ? null
            : Wrong(GatewayHeaders.Idempotent, values.ToString(), "\"true\", \"false\" or \"required\"");
    }

    private static GatewayFault Repeated(string name, StringValues values) =>
        GatewayFault.Header($"The header {name} appears {values.Count} times; it must appear only once.");

    private static GatewayFault Wrong(string name, string found, string wanted)
    {
        found = Redaction.Of(found);
        var shown = found.Length > 64 ? found[..64] + "…" : found;
        return GatewayFault.Header($"{name} is \"{shown}\"; it must be {wanted}.");
    }
}
