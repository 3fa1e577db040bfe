using System.Text;
using System.Text.Json;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.TypedServices;
using Mesh.Workflows;

namespace Mesh.Background;

/// <summary>The arguments of one <c>AddSchedule</c>. They are checked when the JSON options and the context types are complete.</summary>
/// <param name="Name">The schedule's name.</param>
/// <param name="Expression">The cron expression.</param>
/// <param name="TimeZone">The name of the time zone.</param>
/// <param name="Contract">The contract that the lambda calls.</param>
/// <param name="Record">Runs the lambda.</param>
/// <param name="Options">The optional settings.</param>
internal sealed record AddedSchedule(
    string Name, string Expression, string TimeZone, Type Contract, Func<JsonSerializerOptions, RecordedCall> Record, ScheduleOptions Options)
{
    /// <summary>Each schedule is a role of its node, and gossip carries all roles.</summary>
    public const int MaxCount = 200;

    /// <summary>Each occurrence rewrites the state that contains the arguments.</summary>
    public const int MaxArgumentBytes = 8 * 1024;

    /// <summary>Returns the definition, or the error that prevents the startup.</summary>
    public (ScheduleDefinition? Definition, string? Error) Read(JsonSerializerOptions json, ContextTypes contextTypes, DateTimeOffset now)
    {
        try
        {
            return (CreateDefinition(json, contextTypes, now), null);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or InvalidOperationException or MeshException)
        {
            return (null, $"The schedule '{Name}' is invalid. {exception.Message}");
        }
    }

    private static bool StartsInstance(ContractMethod method) =>
        method.Info.IsDefined(typeof(StartsInstanceAttribute), inherit: false) || method.Info.Name == nameof(IWorkflow<,>.StartAsync);

    private ScheduleDefinition CreateDefinition(JsonSerializerOptions json, ContextTypes contextTypes, DateTimeOffset now)
    {
        var (contract, errors) = ServiceContract.Of(Contract, json);
        var call = contract is null ? throw new ArgumentException(string.Join(' ', errors)) : Record(json);
        call.ThrowIfReceiverRefuses();
        if (call.IsForWorkflow && !StartsInstance(call.Source.Method))
        {
            throw new ArgumentException(
                $"Each run has a new key, but {call.Source.Method.Info.Name} starts no instance. Call StartAsync, or a method with [StartsInstance].");
        }

        if (call.Arguments.Length > MaxArgumentBytes)
        {
            throw new ArgumentException(
                $"Its arguments have {call.Arguments.Length} bytes as JSON; the maximum is {MaxArgumentBytes}. Store the data elsewhere, "
                + "and pass its ID.");
        }

        var cron = ScheduleRules.ParseCron(Expression, TimeZone, now);
        var definition = new ScheduleDefinition
        {
            Service = contract.Name,
            IsWorkflow = call.IsForWorkflow,
            Method = call.Method,
            Arguments = Encoding.UTF8.GetString(call.Arguments),
            Context = Options.CreateContext(contextTypes) is { } context ? Encoding.UTF8.GetString(context.Json) : null,
            Cron = cron.Text,
            TimeZone = cron.TimeZone,
            AllowsOverlap = Options.AllowOverlap,
        };

        // The context must also have room for the due time of the longest key.
        definition.CreateMessage(ScheduledRuns.CreateKey(Name, now, Guid.NewGuid().ToString("N")), now);
        return definition.WithHash();
    }
}
