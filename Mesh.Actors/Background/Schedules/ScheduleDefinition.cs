using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.TypedServices;

namespace Mesh.Background;

/// <summary>What a schedule calls, and when. A stored format. It is data, so a node needs neither the contract nor the schedule to run it.</summary>
internal sealed record ScheduleDefinition
{
    private const int HashBytes = 8;

    [JsonPropertyName("service")]
    public string Service { get; init; } = "";

    [JsonPropertyName("isWorkflow")]
    public bool IsWorkflow { get; init; }

    [JsonPropertyName("method")]
    public string Method { get; init; } = "";

    /// <summary>The text of a JSON object.</summary>
    [JsonPropertyName("arguments")]
    public string Arguments { get; init; } = "{}";

    /// <summary>The JSON of a <see cref="RequestContext"/>; null for none.</summary>
    [JsonPropertyName("context")]
    public string? Context { get; init; }

    [JsonPropertyName("cron")]
    public string Cron { get; init; } = "";

    [JsonPropertyName("timeZone")]
    public string TimeZone { get; init; } = "";

    [JsonPropertyName("allowsOverlap")]
    public bool AllowsOverlap { get; init; }

    /// <summary>Identifies the definition in the roles of nodes. It is stored, so that a later release can compute it differently.</summary>
    [JsonPropertyName("hash")]
    public string Hash { get; init; } = "";

    public ScheduleDefinition WithHash()
    {
        var arguments = Encoding.UTF8.GetString(DefaultArguments.Remove(Encoding.UTF8.GetBytes(Arguments)));
        var json = JsonSerializer.SerializeToUtf8Bytes(this with { Arguments = arguments, Hash = "" });
        return this with { Hash = Convert.ToHexStringLower(SHA256.HashData(json), 0, HashBytes) };
    }

    public ScheduleTimes GetTimes() => new(Cron, TimeZone);

    /// <summary>Replaces the times, if there are any, and keeps the hash.</summary>
    public ScheduleDefinition With(ScheduleTimes? times) => times is null ? this : this with { Cron = times.Cron, TimeZone = times.TimeZone };

    /// <exception cref="FormatException">The expression is invalid, or this machine does not know the time zone.</exception>
    public CronSchedule ParseCron() => CronSchedule.Parse(Cron, TimeZone);

    /// <summary>Returns the row that starts a run. The run of a workflow is its instance, which a message starts.</summary>
    /// <exception cref="ArgumentException">The context is too large.</exception>
    public OutgoingMessage CreateMessage(string key, DateTimeOffset dueTime) => new StoredCall(Method, Encoding.UTF8.GetBytes(Arguments))
    {
        Kind = IsWorkflow ? WorkKind.Message : WorkKind.Job,
        Label = IsWorkflow || AllowsOverlap ? null : ScheduledRuns.GetRunName(key, dueTime),
        Context = CreateContext(key, dueTime),
    }.ToMessage(new(Service, key));

    /// <summary>Returns the request context of a run.</summary>
    /// <exception cref="ArgumentException">The context is too large.</exception>
    public RequestContext CreateContext(string key, DateTimeOffset dueTime)
    {
        var context = Context is null
            ? null
            : RequestContext.Parse(Encoding.UTF8.GetBytes(Context)) ?? throw new FormatException("The schedule's stored context is invalid.");
        return ScheduledRuns.AddDueTime(context, Service, key, dueTime, AllowsOverlap);
    }
}
