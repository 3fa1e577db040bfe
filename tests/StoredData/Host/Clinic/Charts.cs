using Mesh;
using Microsoft.AspNetCore.Authorization;

namespace StoredData.Clinic;

/// <summary>A patient's chart. The key is the patient's name.</summary>
[MeshService("chart")]
[AllowHttpQueries]
public interface IChart
{
    /// <summary>Adds a note, and returns the ID of the operation.</summary>
    ValueTask<string?> Write(string text);

    ValueTask Sign();

    [On<Referral>]
    ValueTask OnReferral(Referral referral);

    [ReadOnly]
    ValueTask<Chart> Show();
}

public enum Triage { Green, Yellow, Red }

public sealed record Chart
{
    [Indexed]
    public string? Ward { get; init; }

    [Indexed]
    public Triage Triage { get; init; }

    public Note[] Notes { get; init; } = [];
}

public sealed record Note(string Text, MeshCallKind Kind, string User, string? Shift, string? Id, DateTimeOffset? DueTime);

/// <summary>A value of the request context.</summary>
public sealed record Shift(string Name);

[MeshTopic("referral")]
public sealed record Referral(string Patient, string Doctor)
{
    /// <summary>Sends a message, publishes an event and starts a workflow.</summary>
    public void WriteTo(IOutgoingMessages messages)
    {
        messages.WithContext(value: new Shift("night")).To<IChart>(key: Patient).Send(call: chart => chart.Write($"letter from {Doctor}"));
        messages.Publish(key: Patient, value: this);
        messages.To(reference: new MeshRef<IStay>(Patient)).Send(stay => stay.StartAsync(new Admission("R", Prescriptions: 1)));
    }
}

public sealed class ChartService(IState<Chart> state, IMeshOperation operation, IMeshContext<MeshUser> user, IMeshContext<Shift> shift) : IChart
{
    public ValueTask<string?> Write(string text)
    {
        var name = user.TryGetValue(out var caller) ? caller.ToPrincipal().Identity?.Name : null;
        var shiftName = shift.TryGetValue(out var value) ? value.Name : null;
        var note = new Note(text, operation.Kind, name ?? "nobody", shiftName, operation.Id, operation.DueTime);
        state.Value = state.Value with { Notes = [.. state.Value.Notes, note] };
        return new(operation.Id);
    }

    [Authorize(Policy = "doctors")]
    public async ValueTask Sign() => await Write("signed");

    public async ValueTask OnReferral(Referral referral) => await Write($"referred by {referral.Doctor}");

    public ValueTask<Chart> Show() => new(state.Value);
}

/// <summary>Records the calls of operators and workflows to charts.</summary>
public sealed class ChartFilter(Journal journal) : IMeshFilter
{
    public ValueTask InvokeAsync(MeshCall call, MeshCallDelegate next)
    {
        if (call.Service == "chart" && (call.IsOperator || call.IsWorkflowCall))
        {
            journal.Write("call", call.Key, new { call.Method, call.IsOperator, call.IsWorkflowCall });
        }

        return next(call);
    }
}
