namespace Mesh.Keys;

/// <summary>How a commit reaches the receivers of its messages.</summary>
/// <param name="Limits">Checks their mailboxes before the commit.</param>
/// <param name="Notices">Notifies them after the commit.</param>
internal sealed record MessageReceivers(MailboxLimits Limits, MailNotices Notices)
{
    /// <summary>Finds the receivers that can take their messages in the commit's round trip.</summary>
    public LocalReceivers Local { get; } = new();
}
