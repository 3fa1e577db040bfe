using System.Globalization;
using Mesh.Administration;
using Mesh.Gateway.Dashboard.Access;
using Mesh.Primitives;

namespace Mesh.Gateway.Dashboard.Background;

/// <summary>A pause, a resume, a change of a limit or a trigger, as an operator has requested it.</summary>
/// <param name="Command">The corresponding <c>pbm</c> command, for the audit log.</param>
/// <param name="RunAsync">Makes the change in the name of an operator.</param>
/// <param name="Describe">Returns the first sentence of the result.</param>
internal sealed record ControlRequest(
    string Command, Func<IMeshBackground, string?, CancellationToken, Task<BackgroundChange>> RunAsync, Func<BackgroundChange, string> Describe)
{
    public const string Pause = "pause";
    public const string Resume = "resume";
    public const string Change = "change";
    public const string Reset = "reset";
    public const string Trigger = "trigger";

    /// <summary>The duration of a pause without an end.</summary>
    public const string UntilResumed = "until-resumed";

    /// <summary>A schedule has no items, so it is no <see cref="WorkKind"/>.</summary>
    private const string ScheduleKind = "schedule";

    public static string GetScheduleUrl(string name) =>
        OperatorPaths.CreateUrl(OperatorPaths.BackgroundControl, ("kind", ScheduleKind), ("name", name));

    public static (ControlRequest? Request, PageError? Error) Parse(IQueryCollection query, IFormCollection form)
    {
        try
        {
            if (query["kind"] == ScheduleKind)
            {
                return (ParseForSchedule(PauseTarget.Schedule($"{query["name"]}"), form), null);
            }

            var (address, error) = WorkAddress.Parse(query);
            if (address is null)
            {
                return (null, error);
            }

            // In a resume, the empty partition differs from no partition, so the field's presence counts.
            return ($"{form["verb"]}" switch
            {
                Pause => ParsePause(CreateTarget(address, Find(form, "partition")), form),
                Resume => CreateResume(CreateTarget(address, form["partition"] is [{ } encoded] ? Uri.UnescapeDataString(encoded) : null)),
                Change when address.Kind.IsLimit => ParseChange(address.Name, form),
                Reset when address.Kind.IsLimit => CreateReset(address.Name),
                _ => throw new FormatException("The action must be pause or resume, or change or reset for a limit."),
            }, null);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException)
        {
            return (null, PageErrors.CreateInvalid(exception.Message.Split(" (Parameter")[0]));
        }
    }

    private static ControlRequest ParseForSchedule(PauseTarget schedule, IFormCollection form) => $"{form["verb"]}" switch
    {
        Pause => ParsePause(schedule, form),
        Resume => CreateResume(schedule),
        Trigger => CreateTrigger(schedule.Name),
        _ => throw new FormatException("The action for a schedule must be pause, resume or trigger."),
    };

    private static ControlRequest CreateTrigger(string schedule) => new(
        $"background trigger {schedule}",
        async (background, _, token) =>
        {
            await background.TriggerAsync(schedule, dueTime: null, token);
            return new() { IsChanged = true };
        },
        _ => $"Triggered the schedule '{schedule}'.");

    private static ControlRequest ParsePause(PauseTarget target, IFormCollection form)
    {
        var (reason, text) = (Find(form, "reason"), $"{form["for"]}");
        var duration = Quantity.Duration(text);
        if (text != UntilResumed && !(duration > TimeSpan.Zero && duration <= PauseControl.MaxDuration))
        {
            throw new FormatException("The duration must be at most 365d, such as 30s, 10m or 2h.");
        }

        return new(
            $"background pause {FormatTarget(target)}{FormatOption("for", duration is null ? null : text)}{FormatOption("reason", reason)}",
            (background, by, token) => background.PauseAsync(target, duration, reason, by, token),
            change => (change.IsChanged ? $"Paused {target}" : $"Nothing was changed: {target} is already paused")
                + (change.Pause is { } pause ? $" {WorkNotice.DescribeEnd(pause)}." : "."));
    }

    private static ControlRequest CreateResume(PauseTarget target) => new(
        $"background resume {FormatTarget(target)}",
        (background, by, token) => background.ResumeAsync(target, by, token),
        change => change.IsChanged ? $"Resumed {target}." : $"Nothing was changed: {target} is not paused.");

    private static ControlRequest ParseChange(string limit, IFormCollection form)
    {
        var (rate, period, reason) = (ParseCount(form, "rate"), $"{form["period"]}", Find(form, "reason"));
        var size = new LimitSize
        {
            Concurrency = ParseCount(form, "concurrency"),
            ConcurrencyPerPartition = ParseCount(form, "per-partition"),
            RateCount = rate,
            RatePeriod = rate is null ? null : Quantity.Duration(period),
        };
        if (size.Validate() is { } error)
        {
            throw new FormatException($"Cannot change the limit '{limit}': {error}.");
        }

        return new(
            $"background limit {limit}{FormatOption("concurrency", size.Concurrency)}{FormatOption("per-partition", size.ConcurrencyPerPartition)}"
                + FormatOption("rate", rate is null ? null : $"{rate}/{period}") + FormatOption("reason", reason),
            (background, by, token) => background.ChangeLimitAsync(limit, size, reason, by, token),
            _ => $"Changed the limit '{limit}' to {size.Describe()}, until you reset it.");
    }

    private static ControlRequest CreateReset(string limit) => new(
        $"background limit {limit} --reset",
        (background, by, token) => background.ResetLimitAsync(limit, by, token),
        change => change.IsChanged ? $"Reset the limit '{limit}'." : $"Nothing was changed: the limit '{limit}' has no changed settings.");

    private static PauseTarget CreateTarget(WorkAddress address, string? partition)
    {
        if (partition is null)
        {
            return address.Kind.CreateTarget(address.Name);
        }

        return address.Kind.IsLimit ? PauseTarget.LimitPartition(address.Name, partition) : throw new FormatException("Only a limit has partitions.");
    }

    private static int? ParseCount(IFormCollection form, string field)
    {
        if (Find(form, field) is not { } text)
        {
            return null;
        }

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw new FormatException($"The field \"{field}\" must be a whole number, or empty.");
    }

    private static string? Find(IFormCollection form, string field) => $"{form[field]}".Trim() is { Length: > 0 } text ? text : null;

    private static string FormatTarget(PauseTarget target) => target.Kind switch
    {
        PauseTargetKind.Limit => $"--limit {target.Name}{FormatOption("partition", target.Partition)}",
        PauseTargetKind.Schedule => $"--schedule {target.Name}",
        _ => target.Name,
    };

    private static string FormatOption(string name, object? value) => value is null ? "" : $" --{name} {value}";
}
