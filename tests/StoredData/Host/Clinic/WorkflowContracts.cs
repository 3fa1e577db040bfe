using Mesh;
using Mesh.Workflows;

namespace StoredData.Clinic;

/// <summary>A patient's stay. The key is the patient's name.</summary>
[MeshService("stay")]
[AllowHttpQueries]
[AllowHttpControl]
public interface IStay : IWorkflow<Admission, Bill>, IWorkflowView<StayView>, IWorkflowControl<Admission>
{
    /// <summary>Returns the total of all prescriptions.</summary>
    ValueTask<int> Prescribe(Prescription prescription);

    ValueTask Approve(Approval approval);

    [StartsInstance(Restart = WorkflowRestart.IfUnsuccessful, IfUnreceived = UnreceivedSignalAction.StartNextRun)]
    ValueTask Arrive(Admission input, Ambulance ambulance);
}

/// <summary>The stay ends after the scan and that number of prescriptions.</summary>
public sealed record Admission(string Ward, int Prescriptions, int Slices = 0);

public sealed record Prescription(int Milligrams);

public sealed record Approval(bool IsGiven);

public sealed record Ambulance(Triage Triage);

public sealed record StayView([property: Indexed] string Ward, [property: Indexed] Triage Triage, int Milligrams);

public sealed record Bill(int Milligrams, string[] Slices);

/// <summary>A scan. Its result names the site that has taken each slice. HTTP callers cannot control a scan.</summary>
[MeshService("scan")]
public interface IScan : IWorkflow<ScanOrder, string[]>, IWorkflowControl<ScanOrder>;

public sealed record ScanOrder(string Ward, int Slices, int RetrySeconds = 1);
