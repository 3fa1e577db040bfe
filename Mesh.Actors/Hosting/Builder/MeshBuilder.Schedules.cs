using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Mesh.Background;
using Mesh.Contracts;
using Mesh.Keys;

namespace Mesh;

public sealed partial class MeshBuilder
{
    private const string OverloadsDiffer = "The overloads differ in a required parameter.";

    internal List<AddedSchedule> Schedules { get; } = [];

    /// <summary>False in a test in which only a trigger starts the run of a schedule.</summary>
    internal bool RunsSchedules { get; set; } = true;

    /// <summary>Adds a cron schedule that starts a job or a workflow, once in the whole cluster for each occurrence. It needs a store.</summary>
    /// <remarks>
    /// <para>
    /// Each occurrence sends the call as a message to the key <c>NAME/DUE-TIME</c>. The job reads the due time from
    /// <see cref="IMeshOperation.DueTime"/>. <see cref="IMeshSendFilter.GetJobKeyPrefix"/> can put a tenant in front of the key. Filters
    /// can refuse the message, but <c>[Authorize]</c> does not apply.
    /// </para>
    /// <para>
    /// A changed schedule takes effect when the last node with the old definition has left. An invalid expression, time zone or call fails
    /// the startup with a <see cref="MeshConfigurationException"/>.
    /// </para>
    /// </remarks>
    /// <typeparam name="T">The contract of a service or a workflow. Other nodes may offer it.</typeparam>
    /// <param name="name">The schedule's name: 1 to 63 lowercase letters, digits and hyphens, starting with a letter.</param>
    /// <param name="expression">
    /// A cron expression with five fields, such as <c>0 19 * * *</c>, or with six fields that start with the second.
    /// </param>
    /// <param name="timeZone">The time zone of the expression, such as <c>Europe/Berlin</c> or <c>UTC</c>. Every node must know it.</param>
    /// <param name="call">
    /// A lambda that calls exactly one method that is not read-only. It runs once, at startup, so do not pass the current time. The
    /// arguments can have 8 KiB as JSON.
    /// </param>
    /// <param name="configure">Changes the optional settings.</param>
    /// <exception cref="ArgumentException">The name is invalid or already in use, or the node already has 200 schedules.</exception>
    [OverloadResolutionPriority(1)] // an async lambda fits Func<T, Task>, too
    [SuppressMessage("ApiDesign", "RS0026", Justification = OverloadsDiffer)]
    public MeshBuilder AddSchedule<T>(
        string name, string expression, string timeZone, Func<T, ValueTask> call, Action<ScheduleOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(name);
        ArgumentNullException.ThrowIfNull(expression);
        ArgumentNullException.ThrowIfNull(timeZone);
        ArgumentNullException.ThrowIfNull(call);
        if (FindScheduleNameError(name) is { } error)
        {
            throw new ArgumentException(error, nameof(name));
        }

        var options = new ScheduleOptions();
        configure?.Invoke(options);
        Schedules.Add(new(name, expression, timeZone, typeof(T), json => RecordedCall.Record(call, int.MaxValue, json), options));
        return Schedules.Count == 1 ? Add(typeof(IScheduleSystem), typeof(ScheduleService), ScheduleService.Read) : this;
    }

    /// <inheritdoc cref="AddSchedule{T}(string, string, string, Func{T, ValueTask}, Action{ScheduleOptions})"/>
    [SuppressMessage("ApiDesign", "RS0026", Justification = OverloadsDiffer)]
    public MeshBuilder AddSchedule<T>(
        string name, string expression, string timeZone, Func<T, Task> call, Action<ScheduleOptions>? configure = null)
        where T : class
    {
        ArgumentNullException.ThrowIfNull(call);
        return AddSchedule<T>(name, expression, timeZone, service => new ValueTask(call(service)), configure);
    }

    private string? FindScheduleNameError(string name)
    {
        if (!NameSyntax.IsValid(name))
        {
            return $"The schedule name \"{name}\" is invalid. It must be {NameSyntax.Description}.";
        }

        if (Schedules.Exists(schedule => schedule.Name == name))
        {
            return $"A schedule named '{name}' was already added. Give each schedule a unique name.";
        }

        return Schedules.Count < AddedSchedule.MaxCount
            ? null
            : $"Cannot add the schedule '{name}', because the maximum is {AddedSchedule.MaxCount} schedules. For a schedule of each tenant "
                + "or user, call IReminders.Cron in the key of that tenant or user.";
    }
}
