using Mesh.Storage;

namespace Mesh.Background;

/// <summary>The messages that this node has taken from a key's mailbox and has not finished. Not thread-safe.</summary>
/// <remarks>
/// The store counts an unknown end for each taken message, in case the node crashes. This node knows that it has not crashed, so it
/// ignores that count, unless another node has run the message since.
/// </remarks>
internal sealed class TakenMessages
{
    private readonly Dictionary<MessageName, (MessageTries Before, MessageTries Stored)> _messages = [];

    /// <summary>The messages for which this node has stored an unknown end, in mailbox order, with their earlier attempts.</summary>
    public IEnumerable<(MessageName Message, MessageTries Tries)> Unfinished => _messages
        .Where(entry => entry.Value.Before != entry.Value.Stored)
        .OrderBy(entry => entry.Key.Seq)
        .Select(entry => (entry.Key, entry.Value.Before));

    /// <summary>Tracks a message that was just taken, and returns its attempts from before this node first took it.</summary>
    /// <param name="message">The message.</param>
    /// <param name="hasOwnMark">Whether the message's only mark is from this node's insert.</param>
    public MessageTries Track(WorkRow message, bool hasOwnMark = false)
    {
        var tries = message.Tries;
        if (message.IsScheduledMessage) // the take has not marked it
        {
            return tries;
        }

        if (_messages.TryGetValue(message.Name, out var tracked) && tracked.Stored == tries)
        {
            return tracked.Before;
        }

        var before = hasOwnMark ? default : tries;
        _messages[message.Name] = (before, tries with { UnknownEnds = Math.Max(1, tries.UnknownEnds) });
        return before;
    }

    /// <summary>Returns the earlier attempts of a tracked message; null if the message is not tracked.</summary>
    public MessageTries? Find(MessageName message) => _messages.TryGetValue(message, out var tracked) ? tracked.Before : null;

    /// <summary>Records that this node has stored another count of attempts.</summary>
    public void OnTriesStored(MessageName message, MessageTries tries)
    {
        if (_messages.TryGetValue(message, out var tracked))
        {
            _messages[message] = tracked with { Stored = tries };
        }
    }

    public void Clear() => _messages.Clear();

    /// <summary>Stops tracking a message that was consumed, postponed or parked.</summary>
    public void Remove(MessageName message) => _messages.Remove(message);
}
