using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Keys;

/// <summary>The subscriptions of a key as one request changes them: messages to topic keys, and the key's own record. Thread-safe.</summary>
/// <param name="messages">The request's messages.</param>
/// <param name="subscriber">The key of the request.</param>
/// <param name="before">The key's recorded subscriptions before the request.</param>
internal sealed class RequestSubscriptions(RequestMessages messages, DurableKey subscriber, KeySubscriptions before)
{
    private const string Operation = "Events cannot be published or subscribed to";

    private readonly Lock _lock = new();
    private readonly List<(OutgoingMessage Message, bool IsCounted)> _sent = []; // read only if rollbacks keep the subscriptions
    private KeySubscriptions _current = before;

    /// <summary>The recorded subscriptions after the request.</summary>
    public KeySubscriptions Result
    {
        get
        {
            lock (_lock)
            {
                return _current;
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
            var added = _current.Add(topicKey);
            Send(topicKey, TopicMessage.Subscribe, isCounted: true);
            _current = added;
        }
    }

    public void Unsubscribe(in TopicKey topicKey)
    {
        lock (_lock)
        {
            Send(topicKey, TopicMessage.Unsubscribe, isCounted: true);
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
                _current = marked;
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
                _sent[count..].ForEach(sent => messages.Add(sent.Message, Operation, sent.IsCounted));
            }
        };
    }

    /// <summary>A key can have more subscriptions than a request may send messages, so these messages do not count.</summary>
    public void UnsubscribeAll()
    {
        lock (_lock)
        {
            foreach (var topicKey in _current.GetTopicKeys())
            {
                Send(topicKey, TopicMessage.Unsubscribe, isCounted: false);
            }

            _current = KeySubscriptions.None;
        }
    }

    private void Send(in TopicKey topicKey, string method, bool isCounted)
    {
        var message = CreateMessage(topicKey, method, subscriber);
        messages.Add(message, Operation, isCounted);
        _sent.Add((message, isCounted));
    }
}
