using Mesh.Storage;

namespace Mesh.TypedServices;

/// <summary>
/// The messages that a node has taken from a key's mailbox and not finished yet. The store counts an unknown end for each from then on,
/// which this node disregards while it lives, unless another node has run the message since. Not thread-safe.
/// </summary>
internal sealed class TakenMail
{
    private readonly Dictionary<MessageName, (MessageTries Before, MessageTries Stored)> _taken = [];

    /// <summary>The messages for which this node has stored an unknown end, in their order, with their tries from before.</summary>
    public IEnumerable<(MessageName Message, MessageTries Tries)> All =>
        _taken.Where(one => one.Value.Before != one.Value.Stored).OrderBy(one => one.Key.Seq).Select(one => (one.Key, one.Value.Before));

    /// <summary>Returns how often a message was tried before this node has taken it.</summary>
    /// <param name="message">The message, as it was just taken.</param>
    public MessageTries TriesOf(StoredMessage message)
    {
        var tries = message.Tried;
        if (_taken.TryGetValue(message.Name, out var known) && known.Stored == tries)
        {
            return known.Before;
        }

        _taken[message.Name] = (tries, tries with { UnknownEnds = Math.Max(1, tries.UnknownEnds) });
        return tries;
    }

    /// <summary>Notes that this node has stored another number of tries.</summary>
    public void OnStored(MessageName message, MessageTries tries)
    {
        if (_taken.TryGetValue(message, out var known))
        {
            _taken[message] = known with { Stored = tries };
        }
    }

    /// <summary>Forgets a message that is done, or was postponed or parked.</summary>
    public void Remove(MessageName message) => _taken.Remove(message);
}
