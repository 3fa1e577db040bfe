using System.Text;
using System.Text.Json;

namespace Mesh.Node.Services;

/// <summary>
/// Counts the requests, bytes and sessions of one client. The key is the client's address, and the body of a request is one line
/// of an access log in the combined format; an empty body reads the totals without counting. The reply is JSON:
/// <c>{"client","requests","bytes","sessions"}</c>.
/// </summary>
/// <remarks>
/// The totals are in the node's store, if it has one. In memory they last until the client has sent nothing for the service's
/// <c>forget-after</c>, or the key moves to another node.
/// </remarks>
/// <param name="state">The totals of the key.</param>
internal sealed class Sessions(IState<SessionsState> state) : KeyedActor
{
    /// <inheritdoc/>
    protected override ValueTask<Reply> HandleAsync(Request request, CancellationToken cancellationToken)
    {
        // Requests to a service with keyed actors always have a key.
        var before = state.Value.Totals;
        var (reply, totals) = Answer(request.Key!, request.Payload.Span, before);
        if (totals != before)
        {
            state.Value = new() { Totals = totals };
        }

        return new(reply);
    }

    /// <summary>Computes the reply to a body and the client's new totals; a rejected body leaves the totals unchanged.</summary>
    internal static (Reply Reply, ClientTotals Totals) Answer(
        string client, ReadOnlySpan<byte> body, ClientTotals totals)
    {
        if (body.IsEmpty)
        {
            return (Report(client, totals), totals);
        }

        if (!AccessLogLine.TryParse(body, out var line, out var fault))
        {
            return (Reply.Malformed(fault), totals);
        }

        if (!Ascii.Equals(line.Client, client))
        {
            var detail = $"The line's client is {InputExcerpt.Quote(line.Client)}; it must be the key, \"{client}\".";
            return (Reply.Malformed(detail), totals);
        }

        return totals.TryCount(line, out var counted)
            ? (Report(client, counted), counted)
            : (Reply.Unprocessable(
                $"The size is {line.Bytes}. Together with the {totals.Bytes} bytes counted so far, "
                + $"it exceeds the maximum total of {long.MaxValue}."), totals);
    }

    private static Reply Report(string client, ClientTotals totals) => Reply.With(JsonSerializer.SerializeToUtf8Bytes(
        new SessionsReport(client, totals.Requests, totals.Bytes, totals.Sessions),
        ServicesJson.Default.SessionsReport));
}
