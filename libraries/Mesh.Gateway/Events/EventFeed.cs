using System.Globalization;
using System.Net.ServerSentEvents;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Mesh.Administration;

namespace Mesh.Gateway.Events;

/// <summary>Creates the events of one stream from successive snapshots: everything at first, then what is new. Not thread-safe.</summary>
/// <remarks>
/// An event's id consists of the node's start and the last happening that was sent by then. A client that reconnects with this id
/// has received everything up to there, and first gets what came after it.
/// </remarks>
/// <param name="types">The requested types of events.</param>
/// <param name="lastEventId">The last id that the client received; null for a new client.</param>
internal sealed class EventFeed(EventTypes types, string? lastEventId)
{
    private const string Missed = "missed";
    private static readonly TimeSpan Reconnection = TimeSpan.FromSeconds(2);

    private Dictionary<long, int> _sent = []; // number of nodes that reported each event when it was sent
    private long _last;
    private DateTimeOffset _trafficAt = DateTimeOffset.MinValue;
    private bool _isFirst = true;

    /// <summary>Returns the events that follow from a snapshot.</summary>
    internal IReadOnlyList<SseItem<byte[]>> Of(ClusterSnapshot snapshot)
    {
        var events = new List<SseItem<byte[]>>();
        var fresh = snapshot.Happenings.Where(one => _sent.GetValueOrDefault(one.Id) < one.By.Length).ToArray();
        if (_isFirst)
        {
            Begin(snapshot, events);
        }

        if (types.Happenings)
        {
            AddHappenings(snapshot, events, fresh);
        }

        _last = fresh.Select(one => one.Id).Append(_last).Max();
        _sent = snapshot.Happenings.ToDictionary(one => one.Id, one => one.By.Length);
        if (types.Pictures)
        {
            var traffic = snapshot.Traffic.Where(point => point.At > _trafficAt).ToArray();
            _trafficAt = traffic is [] ? _trafficAt : traffic[^1].At;
            var document = PictureDocument.Of(snapshot, traffic, fresh, _isFirst);
            events.Add(Item(EventTypes.Picture, document, StateJson.RelaxedEscaping.PictureDocument, IdOf(snapshot, _last)));
        }

        _isFirst = false;
        return events;
    }

    /// <summary>
    /// Continues after the last event that the client received, and reports if events are missing because this node does not remember them.
    /// </summary>
    private void Begin(ClusterSnapshot snapshot, List<SseItem<byte[]>> events)
    {
        if (lastEventId is null)
        {
            return;
        }

        var newest = snapshot.Happenings.Select(one => one.Id).DefaultIfEmpty(0).Max();
        if (!TryRead(lastEventId, snapshot.Start, out _last) || _last > newest)
        {
            _last = 0;
            events.Add(MissedItem(
                $"The Last-Event-ID is not from the current run of {snapshot.Node}. "
                + "The stream starts with the oldest event that the node still has."));
        }
        else if (newest - _last > snapshot.Happenings.Count(one => one.Id > _last))
        {
            events.Add(MissedItem($"Some events are missing, because more events have occurred than {snapshot.Node} keeps in memory."));
        }
    }

    private void AddHappenings(ClusterSnapshot snapshot, List<SseItem<byte[]>> events, NodeEvent[] fresh)
    {
        // The first snapshot contains all of them. Only a client that asks for what it missed also gets them as events.
        var isSent = _isFirst && types.Pictures && lastEventId is null;
        foreach (var happening in fresh.Where(one => !isSent && (!_isFirst || one.Id > _last)).OrderBy(one => one.Id))
        {
            var isNew = happening.Id > _last && !_sent.ContainsKey(happening.Id);
            events.Add(Item(
                EventTypes.Happening,
                HappeningDocument.Of(happening),
                StateJson.RelaxedEscaping.HappeningDocument,
                isNew ? IdOf(snapshot, happening.Id) : null)); // when it is sent again, the client already has later events
        }
    }

    private SseItem<byte[]> MissedItem(string detail) =>
        Item(Missed, new MissedDocument(lastEventId!, detail), StateJson.RelaxedEscaping.MissedDocument, null);

    private SseItem<byte[]> Item<T>(string type, T document, JsonTypeInfo<T> json, string? id) =>
        new(JsonSerializer.SerializeToUtf8Bytes(document, json), type)
        { EventId = id, ReconnectionInterval = _isFirst ? Reconnection : null };

    private static string IdOf(ClusterSnapshot snapshot, long id) => string.Create(CultureInfo.InvariantCulture, $"{snapshot.Start}.{id}");

    private static bool TryRead(string lastEventId, string start, out long id)
    {
        id = 0;
        return lastEventId.Split('.') is [var ofStart, var number]
            && ofStart == start
            && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out id);
    }
}
