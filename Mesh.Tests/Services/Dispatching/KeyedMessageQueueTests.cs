using Akka.Actor;
using CsCheck;
using Mesh.Services;
using Mesh.Tests.Support;

namespace Mesh.Tests.Services;

public sealed class KeyedMessageQueueTests
{
    [Fact]
    public void Queue_RandomOperations_BehavesLikeAFifoQueue() => Gen.Bool.Array[0, 300].Seeded().Sample(steps =>
    {
        var (queue, model) = (new KeyedMessageQueue(), new Queue<object>());
        for (var step = 0; step < steps.Length; step++)
        {
            if (steps[step])
            {
                queue.Enqueue(ActorRefs.Nobody, new Envelope(step, ActorRefs.Nobody));
                model.Enqueue(step);
            }
            else
            {
                Assert.Equal(model.TryDequeue(out var wanted), queue.TryDequeue(out var found));
                Assert.Equal(wanted, found.Message);
            }

            Assert.Equal((model.Count, model.Count > 0), (queue.Count, queue.HasMessages));
        }
    });

    [Fact]
    public async Task EachSendersMessagesArriveInOrder()
    {
        const int Senders = 4, Each = 20_000;
        var queue = new KeyedMessageQueue();
        var senders = Enumerable.Range(0, Senders).Select(sender => Task.Run(() =>
        {
            for (var number = 0; number < Each; number++)
            {
                queue.Enqueue(ActorRefs.Nobody, new Envelope((sender, number), ActorRefs.Nobody));
            }
        })).ToArray();

        var next = new int[Senders];
        using var late = new CancellationTokenSource(Patience);
        while (next.Sum() < Senders * Each)
        {
            late.Token.ThrowIfCancellationRequested();
            if (queue.TryDequeue(out var envelope))
            {
                var (sender, number) = ((int, int))envelope.Message;
                Assert.Equal(next[sender]++, number);
            }
        }

        await Task.WhenAll(senders);
        Assert.False(queue.HasMessages);
    }

    [Fact]
    public void WhatIsLeftGoesToTheDeadLetters()
    {
        var (queue, deadLetters) = (new KeyedMessageQueue(), new KeyedMessageQueue());
        queue.Enqueue(ActorRefs.Nobody, new Envelope("one", ActorRefs.Nobody));
        queue.Enqueue(ActorRefs.Nobody, new Envelope("two", ActorRefs.Nobody));

        queue.CleanUp(ActorRefs.Nobody, deadLetters);

        Assert.Equal((0, 2), (queue.Count, deadLetters.Count));
    }
}
