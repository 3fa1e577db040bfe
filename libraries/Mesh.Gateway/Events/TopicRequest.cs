using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Mesh.Gateway.Access;
using Mesh.Gateway.Http;
using Mesh.Identity;
using Mesh.Keys;
using Microsoft.Extensions.Primitives;

namespace Mesh.Gateway.Events;

/// <summary>What a listener asks for over HTTP.</summary>
/// <param name="Key">The topic and its key.</param>
/// <param name="After">The number of the last event that it has; null for the events from now on.</param>
/// <param name="Deadline">How long it waits for the stream to begin.</param>
internal sealed record TopicRequest(TopicKey Key, long? After, TimeSpan Deadline)
{
    /// <summary>Browsers don't try again after a 503, so this outlasts the removal of a killed node.</summary>
    private static readonly TimeSpan DefaultDeadline = TimeSpan.FromSeconds(20);

    /// <summary>Reads a request of <see cref="TopicEndpoint.Path"/>, or says what is wrong with it.</summary>
    internal static bool TryRead(
        HttpContext context, TimeSpan maxDeadline, [NotNullWhen(true)] out TopicRequest? read, [NotNullWhen(false)] out GatewayFault? fault)
    {
        read = null;
        var request = context.Request;
        var topic = (string)request.RouteValues["topic"]!;
        if (!NameRules.IsService(topic))
        {
            fault = new(StatusCodes.Status400BadRequest, "invalid-topic",
                $"The topic is {HostGuard.Shown(topic)}; it must be 1 to 63 lowercase letters, digits and hyphens, "
                + "starting with a letter.");
            return false;
        }

        if (!PathKey.TryRead(context, out var text, out fault, TopicKey.MaxBytes))
        {
            return false;
        }

        var key = new TopicKey(topic, text);
        var ofQuery = ReadNumber(TopicEndpoint.After, request.Query[TopicEndpoint.After], "invalid-query", out var after);
        var ofHeader = ReadNumber(EventResponse.LastEventId, request.Headers[EventResponse.LastEventId], "invalid-header", out var last);
        var ofOptions = RequestHeaders.ReadOptions(request.Headers, maxDeadline, out var options);
        fault = key.Validate() is { } why ? GatewayFault.Key($"Cannot listen to the key: {why}") : ofQuery ?? ofHeader ?? ofOptions;
        if (fault is not null)
        {
            return false;
        }

        // A browser reconnects to the address that it began with, so its header is newer than the query.
        read = new(key, last ?? after, options.Deadline ?? DefaultDeadline);
        return true;
    }

    private static GatewayFault? ReadNumber(string name, StringValues values, string reason, out long? number)
    {
        number = values is [var text] && long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var read) ? read : null;
        return number is not null || values.Count == 0
            ? null
            : new(StatusCodes.Status400BadRequest, reason,
                $"{name} is {HostGuard.Shown(values.ToString())}; it must be one event number, "
                + "or 0 for all events that are still in memory.");
    }
}
