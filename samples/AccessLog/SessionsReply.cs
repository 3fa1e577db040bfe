using System.Text.Json;

namespace Mesh.Samples.AccessLog;

/// <summary>Parses the replies of the service <c>sessions</c>.</summary>
internal static class SessionsReply
{
    /// <summary>Returns the totals in a reply.</summary>
    /// <exception cref="JsonException">The reply is not JSON.</exception>
    /// <exception cref="FormatException">A member is missing or has the wrong type, or the reply is for another client.</exception>
    public static Totals Read(ReadOnlyMemory<byte> reply, string client)
    {
        using var document = JsonDocument.Parse(reply);
        var root = document.RootElement;
        if (root.ValueKind == JsonValueKind.Object
            && root.TryGetProperty("client", out var found)
            && found.ValueKind == JsonValueKind.String && found.ValueEquals(client)
            && TryNumber(root, "requests", out var requests)
            && TryNumber(root, "bytes", out var bytes)
            && TryNumber(root, "sessions", out var sessions))
        {
            return new(requests, bytes, sessions);
        }

        throw new FormatException($"Unexpected reply {root.GetRawText()}. Expected the totals of {client}.");
    }

    private static bool TryNumber(JsonElement root, string name, out long number)
    {
        number = 0;
        return root.TryGetProperty(name, out var found)
            && found.ValueKind == JsonValueKind.Number && found.TryGetInt64(out number);
    }
}
