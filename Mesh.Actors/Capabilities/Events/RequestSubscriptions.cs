using Mesh.Broadcasting;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Capabilities;

/// <summary>The subscriptions of a key as one request changes them: messages to topic keys, and the key's own record. Thread-safe.</summary>
/// <param name="messages">The request's messages.</param>
/// <param name="subscriber">The key of the request.</param>
/// <param name="before">The key's recorded subscriptions before the request.</param>
internal sealed class RequestSubscriptions(RequestMessages messages, DurableKey subscriber, KeySubscriptions before)
{
    private const string Operation = "Events cannot be published or subscribed to";

    private readonly Lock _lock = new();
    private readonly List<OutgoingMessage> _sent = []; // read only if rollbacks keep the subscriptions
    private KeySubscriptions _current = before;
    private bool _exceedsLimit;

    /// <summary>The recorded subscriptions after the request, and whether one of its subscriptions did not fit into the record.</summary>
    public (KeySubscriptions Recorded, bool ExceedsLimit) Result
    {
        get
        {
            lock (_lock)
            {
                return (_current, _exceedsLimit);
            }
        }
    }

    /// <summary>Creates the message that subscribes a key to a topic key, or unsubscribes it.</summary>
    public static OutgoingMessage CreateMessage(in TopicKey topicKey, string method, in DurableKey subscriber) =>
        new(topicKey.ToDurable(), method, new TopicMessage { Service = subscriber.Service, Key = subscriber.Key }.ToJson());

    public void Subscribe(in TopicKey topicKey)
    {
        lock (_lock)
        {
            Send(CreateMessage(topicKey, TopicMessage.Subscribe, subscriber));
            var added = _current.TryAdd(topicKey);
            _exceedsLimit |= added is null;
            _current = added ?? _current;
        }
    }

    public void Unsubscribe(in TopicKey topicKey)
    {
        lock (_lock)
        {
            Send(CreateMessage(topicKey, TopicMessage.Unsubscribe, subscriber));
            _current = _current.Remove(topicKey);
        }
    }

    /// <inheritdoc cref="UnitOfWork.Mark"/>
    public Undo Mark()
    {
        var marked = Result;
        return () =>
        {
            lock (_lock)
            {
                (_current, _exceedsLimit) = marked;
            }
        };
    }

    /// <summary>Returns a function that sends the later changes again, after a rollback has discarded the request's messages.</summary>
    public Undo MarkKept()
    {
        var count = _sent.Count;
        return () =>
        {
            lock (_lock)
            {
                _sent[count..].ForEach(message => messages.Add(message, Operation));
            }
        };
    }

    public void UnsubscribeAll()
    {
        foreach (var topicKey in Result.Recorded.GetTopicKeys())
        {
            Unsubscribe(topicKey);
        }
    }

    private void Send(OutgoingMessage message)
    {
        messages.Add(message, Operation);
        _sent.Add(message);
    }
}
