namespace Mesh.Keys;

/// <summary>Keeps a caller from passing the incoming filters by canceling or replacing a delayed message. Pure.</summary>
/// <remarks>
/// Only send filters see those operations, and Mesh cannot know whether an incoming filter separates tenants. A chosen job ID has its own
/// rule in <see cref="JobKeys"/>.
/// </remarks>
internal static class NamedMessageRule
{
    public const string Reason = "the caller has an identity, and no filter checks who may cancel or replace the message. Implement "
        + "IMeshSendFilter in a filter, and check the key in OnSend. If all callers may share the names, leave OnSend empty.";

    /// <summary>Returns whether a node must refuse a message to another key.</summary>
    public static bool Refuses(OutboxSettings settings, in StoredCall call) =>
        call is { UsesName: true, Context: { } context } && context.Identity != Guid.Empty
        && settings.HasIncomingFilters() && settings.GetSendFilters().Length == 0;
}
