using System.Collections.Immutable;
using CsCheck;
using Mesh.Membership;
using Mesh.Primitives;
using Mesh.Tests.Support;
using Mesh.Transport;

namespace Mesh.Tests.Transport;

/// <summary>Entries are read as they were written, whatever they contain.</summary>
public sealed class EntryPropertyTests
{
    private delegate T ReadEntry<out T>(ref EntryReader entry);

    [Fact]
    public void AHello() => WireValues.Hello.Seeded().Sample(hello =>
        Assert.Equal(hello, Again(hello, Hello.MaxBytes, Hello.Write, static (ref entry) => Hello.Read(ref entry))));

    [Fact]
    public void AnAnswerToIt() => WireValues.HelloAnswer.Seeded().Sample(answer => Assert.Equal(answer, Again(
        answer,
        HelloAnswer.MaxBytes,
        HelloAnswer.Write,
        (ref entry) => HelloAnswer.Read(answer.Refusal is null ? EntryKind.HelloAccepted : EntryKind.HelloRefused, ref entry))));

    [Fact]
    public void APing() => Gen.Long[0, EntryReader.MaxMicroseconds].Seeded().Sample(sentAt => Assert.Equal(
        TimeSpan.FromMicroseconds(sentAt),
        Again((ulong)sentAt, PingEntry.Size, PingEntry.WritePing, static (ref entry) => entry.ReadTimestamp())));

    [Fact]
    public void APong() => WireValues.Pong.Seeded().Sample(pong => Assert.Equal(
        (TimeSpan.FromMicroseconds((long)pong.SentAt), pong.Granted),
        Again(pong, PingEntry.Size, PingEntry.WritePong, static (ref entry) => PingEntry.ReadPong(ref entry))));

    [Fact]
    public void APingThatAsksForSilentNodesAndItsAnswer()
    {
        ImmutableArray<Silence> silent = [new(new NodeIdentity("node3", -5), TimeSpan.FromMilliseconds(1_700)), new(new NodeIdentity("ä", 1), TimeSpan.Zero)];

        Assert.Equal((true, 9L), Again((7UL, true, 9L), PingEntry.NumberedSize, PingEntry.WriteNumbered, static (ref entry) =>
            entry.ReadUInt64() == 7 ? (PingEntry.AsksForSilent(ref entry), PingEntry.ReadList(ref entry)) : default));
        Assert.True(Again(7UL, PingEntry.Size, PingEntry.WriteQuestion, static (ref entry) => entry.ReadUInt64() == 7 && PingEntry.AsksForSilent(ref entry)));
        Assert.False(Again(7UL, PingEntry.Size, PingEntry.WritePing, static (ref entry) => entry.ReadUInt64() == 7 && PingEntry.AsksForSilent(ref entry)));
        Assert.Equal(silent.AsEnumerable(), Again(
            (7UL, true, silent),
            PingEntry.SizeOf(silent),
            PingEntry.WriteAnswer,
            static (ref entry) => PingEntry.ReadPong(ref entry).Granted ? PingEntry.ReadSilent(ref entry) : []));
        Assert.Empty(Again((7UL, true), PingEntry.Size, PingEntry.WritePong, static (ref entry) =>
            PingEntry.ReadPong(ref entry).Granted ? PingEntry.ReadSilent(ref entry) : throw new InvalidOperationException()));
    }

    [Fact]
    public void WhatAPingAndItsAnswerTellOfGrants()
    {
        var (news, grant) = (new PingReport(4, 250), new GrantAnswer(0, TimeSpan.FromSeconds(7)));
        Assert.Equal(news, Again((7UL, false, 0L, news), PingEntry.FullSize, PingEntry.WriteFull, static (ref entry) =>
            entry.ReadUInt64() == 7 && !PingEntry.AsksForSilent(ref entry) && PingEntry.ReadList(ref entry) == 0 ? PingEntry.ReadReport(ref entry) : default));
        Assert.Equal<GrantAnswer?>(grant, Again(
            (7UL, grant, ImmutableArray<Silence>.Empty),
            PingEntry.SizeOf([]) + PingEntry.GrantSize,
            PingEntry.WriteAnswer,
            static (ref entry) => !PingEntry.ReadPong(ref entry).Granted && PingEntry.ReadSilent(ref entry).IsEmpty ? PingEntry.ReadGrant(ref entry) : null));
        Assert.Null(Again((7UL, true), PingEntry.Size, PingEntry.WritePong, static (ref entry) =>
            PingEntry.ReadPong(ref entry).Granted && PingEntry.ReadSilent(ref entry).IsEmpty ? PingEntry.ReadGrant(ref entry) : default(GrantAnswer)));
    }

    /// <summary>Nodes of any version return what stands for the time.</summary>
    [Fact]
    public void APongIsKnownByTheRoundOfItsPing()
    {
        Assert.Equal<(long, bool)?>((9L, true), Again((PingEntry.TimeOf(9), true), PingEntry.Size, PingEntry.WritePong, static (ref entry) => PingEntry.ReadRound(ref entry)));
        Assert.Null(Again((9UL, true), PingEntry.Size, PingEntry.WritePong, static (ref entry) =>
            PingEntry.ReadRound(ref entry) is null && PingEntry.ReadPong(ref entry).Granted ? null : PingEntry.ReadRound(ref entry)));
    }

    [Fact]
    public void ARing() => WireValues.Ring.Seeded().Sample(ring =>
        Assert.Equal(ring, Again(ring, RingStateEntry.MaxBytes, RingStateEntry.Write, static (ref entry) => RingStateEntry.Read(ref entry))));

    [Fact]
    public void ARingThatIsToldOn() => WireValues.RelayedRing.Seeded().Sample(ring => Assert.Equal(
        ring, Again(ring, RingStateEntry.MaxRelayedBytes, RingStateEntry.WriteRelayed, static (ref entry) => RingStateEntry.ReadRelayed(ref entry))));

    [Fact]
    public void ANode() => WireValues.NodeState.Seeded().Sample(node => Equal(
        node, Again(node, NodeStateEntry.SizeOf(node.State), NodeStateEntry.Write, static (ref entry) => NodeStateEntry.Read(ref entry))));

    [Fact]
    public void ANodeThatIsToldOn() => WireValues.RelayedNodeState.Seeded().Sample(node =>
    {
        var again = Again(
            node, NodeStateEntry.RelayedSizeOf(node.Report.State), NodeStateEntry.WriteRelayed, static (ref entry) => NodeStateEntry.ReadRelayed(ref entry));
        Assert.Equal(node.Origin, again.Origin);
        Equal(node.Report, again.Report);
    });

    [Fact]
    public void ADigest() => Gen.ULong.Seeded().Sample(digest =>
        Assert.Equal(digest, Again(digest, StateDigestEntry.Size, StateDigestEntry.Write, static (ref entry) => entry.ReadUInt64())));

    [Fact]
    public void ADigestInBuckets() => Gen.ULong.Array[StateDigest.Buckets].Seeded().Sample(sums => Assert.Equal(
        sums, Again(sums, StateDigestEntry.BucketsSize, StateDigestEntry.WriteBuckets, static (ref entry) => StateDigestEntry.ReadBuckets(ref entry))));

    [Fact]
    public void ACancellation() => Gen.ULong.Seeded().Sample(id =>
        Assert.Equal(id, Again(id, CancelEntry.Size, CancelEntry.Write, static (ref entry) => entry.ReadUInt64())));

    [Fact]
    public void ARequest() => WireValues.Request.Seeded().Sample(request =>
    {
        var inline = request.Payload.Length <= Wire.MaxInline ? request.Payload.ToArray() : [];
        var (head, announced, payload) = Again(
            request,
            RequestEntry.SizeOf(request),
            static (it, space) => RequestEntry.Write(it, default, space),
            static (ref entry) => (RequestEntry.Read(ref entry, sink: null!, default, out var announced), announced, entry.Take(entry.Remaining).ToArray()));
        Assert.Equal((request.WireId, request.Service, request.Key, request.RequestId), (head.Id, head.Service, head.Key, head.RequestId));
        Assert.Equal((request.Deadline, request.Payload.Length), (head.Deadline, announced.Bytes));
        Assert.Equal(inline.Length != request.Payload.Length, announced.InParts);
        Assert.Equal(inline, payload);
    });

    [Fact]
    public void AReply() => WireValues.Reply.Seeded().Sample(reply =>
    {
        var inline = ReplyEntry.InParts(reply.Answer) ? [] : reply.Answer.Payload.ToArray();
        var (head, payload) = Again(
            reply,
            ReplyEntry.SizeOf(reply.Answer),
            static (it, space) => ReplyEntry.Write(it.Id, it.Answer, space),
            static (ref entry) => (ReplyEntry.Read(ref entry), entry.Take(entry.Remaining).ToArray()));
        Assert.Equal((reply.Id, reply.Answer with { Payload = default }), (head.Id, head.Answer));
        Assert.Equal((reply.Answer.Payload.Length, ReplyEntry.InParts(reply.Answer)), (head.PayloadBytes, head.InParts));
        Assert.Equal(inline, payload);
    });

    private static void Equal(in Versioned<NodeState> wanted, in Versioned<NodeState> read)
    {
        Assert.Equal((wanted.Number, wanted.State.Draining, wanted.State.Doubt), (read.Number, read.State.Draining, read.State.Doubt));
        Assert.Equal(wanted.State.Fences.AsEnumerable(), read.State.Fences);
    }

    /// <summary>Writes a value into the space that is calculated for it, and reads all of it.</summary>
    private static TRead Again<TWritten, TRead>(TWritten what, int size, WriteEntry<TWritten> write, ReadEntry<TRead> read)
    {
        var space = new byte[size];
        var entry = new EntryReader(space.AsSpan(1, write(what, space) - 1));
        var again = read(ref entry);
        Assert.Equal(0, entry.Remaining);
        return again;
    }
}
