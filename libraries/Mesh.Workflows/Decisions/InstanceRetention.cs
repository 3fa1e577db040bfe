using System.Text.Json;
using Mesh.Background;

namespace Mesh.Workflows;

/// <summary>Decides from a stored state whether <c>keep-for</c> has passed, as the instance itself does when it is woken.</summary>
/// <remarks>A record of stopped starts needs no check. It only names messages, and a key that has a message is not deleted.</remarks>
internal sealed record InstanceRetention(string Service, TimeSpan KeepFor) : IKeyRetention
{
    /// <inheritdoc/>
    public bool HasExpired(byte[] state, DateTimeOffset now) =>
        FindInstance(state) is { Format: <= Instance.ExtendedFormat, IsActive: false, MayNeedRetry: false, EndedAt: { } endedAt }
        && now - endedAt >= KeepFor;

    /// <summary>Reads only the member <c>instance</c>. The other members use the application's JSON options.</summary>
    private static Instance? FindInstance(byte[] state)
    {
        try
        {
            using var document = JsonDocument.Parse(state);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("instance", out var json)
                && json.Deserialize<Instance>(RawJson.Options) is { } stored
                    ? InstanceConverter.Unwrap(stored)
                    : null;
        }
        catch (JsonException)
        {
            return null; // the key's owner reports unreadable state
        }
    }
}
