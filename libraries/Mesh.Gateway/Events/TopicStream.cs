using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Mesh.Background;
using Mesh.Gateway.Http;
using Mesh.Identity;
using Mesh.Keys;
using Mesh.TypedServices;

namespace Mesh.Gateway.Events;

/// <summary>Writes what a listener gets as server-sent events.</summary>
/// <param name="context">The request.</param>
/// <param name="listener">A listener that has begun.</param>
/// <param name="passedPolicies">The IDs of the policies that the listener has passed. It misses the events that need another policy.</param>
/// <param name="clock">Measures the time without events.</param>
internal sealed class TopicStream(HttpContext context, TopicListener listener, byte[] passedPolicies, TimeProvider clock)
{
    /// <summary>The server copies what it is given, however slowly the client reads: so at most this and one event wait there.</summary>
    private const int PieceBytes = 32 * 1_024;

    private const int MaxDigits = 20;

    private readonly PipeWriter _body = context.Response.BodyWriter;
    private readonly StreamPermit _permit = new(context, new(AccessScope.Listen, listener.Key.Topic));

    /// <summary>Writes until the client has gone, or has lost its scope.</summary>
    /// <param name="position">The number that the events come after.</param>
    /// <param name="end">Ends the stream, also a write that waits for the client.</param>
    /// <exception cref="OperationCanceledException">It has been ended.</exception>
    /// <exception cref="MeshException">The listener has ended.</exception>
    internal async Task RunAsync(long position, CancellationToken end)
    {
        EventResponse.SetHeaders(context);
        await context.Response.StartAsync(CancellationToken.None);

        // An event, and not an id alone, which scripts never see: a page needs the number to go on at another gateway.
        _body.Write("retry: 1000\nevent: listening\nid: "u8);
        Write(position);
        _body.Write("\ndata: {\"after\":"u8);
        Write(position);
        _body.Write("}\n\n"u8);
        while (await FlushAsync(end))
        {
            var run = await ReadAsync(end);
            if (!_permit.Holds)
            {
                return;
            }

            if (run.Missed is { } missed)
            {
                Write(missed);
            }
            else if (run.IsEmpty)
            {
                _body.Write(EventResponse.NothingNew.Span);
            }

            var unflushed = 0;
            foreach (var live in run.Events)
            {
                if (unflushed >= PieceBytes)
                {
                    unflushed = 0;
                    if (!await FlushAsync(end))
                    {
                        return;
                    }
                }

                if (EventPolicies.AreAmong(RestrictedEvent.Split(live.Value).Policies.Span, passedPolicies))
                {
                    Write(live);
                }
                else
                {
                    context.RequestServices.GetRequiredService<EventStreams>().Log.Of(listener.Key.Topic).EventWithheld(listener.Key.Topic);
                    Write(new MissedEvents { Last = live.Number - 1, After = live.Number });
                }

                unflushed += live.Bytes;
            }
        }
    }

    /// <summary>Returns the next events; none when it is time for a heartbeat.</summary>
    private async ValueTask<EventRun> ReadAsync(CancellationToken end)
    {
        using var quiet = new CancellationTokenSource(EventResponse.Heartbeat, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(end, quiet.Token);
        try
        {
            return await listener.ReadAsync(either.Token);
        }
        catch (OperationCanceledException) when (!end.IsCancellationRequested)
        {
            return EventRun.None;
        }
    }

    /// <summary>Sends what is written; false if the client has disconnected.</summary>
    private async ValueTask<bool> FlushAsync(CancellationToken end) => !(await _body.FlushAsync(end)).IsCompleted;

    private void Write(MissedEvents missed)
    {
        _body.Write("event: missed\nid: "u8);
        Write(missed.After);
        _body.Write("\ndata: {\"last\":"u8);
        Write(missed.Last);
        _body.Write(",\"after\":"u8);
        Write(missed.After);
        _body.Write("}\n\n"u8);
    }

    private void Write(LiveEvent live)
    {
        _body.Write("id: "u8);
        Write(live.Number);

        // A line break would end the field. In JSON it is only white space, and clients join the lines by one.
        var json = live.Json.Span;
        foreach (var range in json.SplitAny("\r\n"u8))
        {
            if (json[range] is { IsEmpty: false } line)
            {
                _body.Write("\ndata: "u8);
                _body.Write(line);
            }
        }

        _body.Write("\n\n"u8);
    }

    private void Write(long number)
    {
        _ = number.TryFormat(_body.GetSpan(MaxDigits), out var length, default, CultureInfo.InvariantCulture);
        _body.Advance(length);
    }
}
