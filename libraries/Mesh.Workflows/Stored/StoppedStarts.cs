using System.Collections.Immutable;
using System.Globalization;
using Mesh.Storage;

namespace Mesh.Workflows;

/// <summary>The sent starts that were waiting when an instance was cancelled or terminated. A stored format.</summary>
/// <remarks>The starts are named by their messages, and not by a time, so the clocks of their senders do not matter.</remarks>
/// <param name="Run">The <see cref="Instance.Id"/> at the latest cancellation or termination.</param>
/// <param name="Error">The error of that cancellation or termination.</param>
/// <param name="Messages">The messages that have not arrived yet. See <see cref="GetName"/>.</param>
internal sealed record StoppedStarts(string Run, StoredError Error, ImmutableList<string> Messages)
{
    public const int MaxMessages = 1_000;

    /// <summary>Returns a message's ID, or its number if the sender has not assigned an ID.</summary>
    public static string GetName(MessageName message) => message.Id?.ToString("N") ?? message.Seq.ToString(CultureInfo.InvariantCulture);

    public bool Contains(MessageName message) => Messages.Contains(GetName(message));

    /// <summary>Returns the record with only some of its messages; null if none remains.</summary>
    public StoppedStarts? Keep(Predicate<string> remains) =>
        Messages.FindAll(remains) is { IsEmpty: false } kept ? this with { Messages = kept } : null;
}
