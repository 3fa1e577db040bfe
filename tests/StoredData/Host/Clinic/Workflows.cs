using Mesh;
using Mesh.Workflows;

namespace StoredData.Clinic;

public sealed class StayWorkflow : IWorkflowDefinition<Admission, Bill>
{
    public async Task<Bill> RunAsync(IWorkflowContext context, Admission admission, CancellationToken cancellationToken)
    {
        var ambulance = await context.ReceiveAsync<Ambulance>("ambulance", TimeSpan.Zero, cancellationToken);
        var view = new StayView(admission.Ward, ambulance?.Triage ?? Triage.Green, Milligrams: 0);
        context.SetView(view: view);
        var slices = admission.Slices == 0
            ? []
            : await context.NewChild<IScan>().RunAsync("scan", new ScanOrder(admission.Ward, admission.Slices), cancellationToken);

        for (var number = 1; number <= admission.Prescriptions; number++)
        {
            var request = await context.ReceiveRequestAsync<Prescription, int>(name: $"prescription {number}", cancellationToken: cancellationToken);
            if (request.Value.Milligrams <= 0)
            {
                request.Refuse(code: "too-low", text: "A dose must be positive.");
            }
            else if (request.Value.Milligrams > 100 && !(await context.ReceiveAsync<Approval>($"approval {number}", cancellationToken)).IsGiven)
            {
                request.Refuse(refusal: MeshException.Refused("not-approved", "The dose is too high.", request.Value));
            }

            if (!request.IsAnswered)
            {
                view = view with { Milligrams = view.Milligrams + request.Value.Milligrams };
                context.SetView(view);
                request.Reply(result: view.Milligrams);
            }
        }

        var late = await context.ReceiveRequestAsync<Prescription, int>(name: "late", timeout: TimeSpan.Zero, cancellationToken: cancellationToken);
        late?.Refuse("too-late", "The patient is leaving.");
        await context.To<IChart>(context.Key).CallAsync("sign", chart => chart.Sign());
        return new(view.Milligrams, slices);
    }
}

public sealed class ScanWorkflow : IWorkflowDefinition<ScanOrder, string[]>
{
    public Task<string[]> RunAsync(IWorkflowContext context, ScanOrder order, CancellationToken cancellationToken)
    {
        var options = new StepOptions
        {
            Limit = "scanner",
            Partition = order.Ward,
            Timeout = TimeSpan.FromHours(6),
            CheckpointTimeout = TimeSpan.FromMinutes(5),
            MaxAttempts = 2,
            RetryDelay = TimeSpan.FromSeconds(order.RetrySeconds),
        };
        return context.StepAsync("slices", step => ScanAsync(order, step), options, cancellationToken);
    }

    private static async Task<string[]> ScanAsync(ScanOrder order, StepContext step)
    {
        var slices = step.GetCheckpoint<string[]>() ?? [];
        while (slices.Length < order.Slices)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), step.CancellationToken);
            slices = [.. slices, Journal.Site];
            await step.CheckpointAsync(value: slices);
        }

        return slices;
    }
}

/// <summary>Records the beginning and the end of each attempt.</summary>
public sealed class ScanFilter(Journal journal) : IStepFilter
{
    async Task IStepFilter.InvokeAsync(StepCall call, Func<Task> next)
    {
        var details = new { call.Workflow, call.Name, call.Options.Limit, call.Options.Partition, call.Step.Id, call.Step.Attempt, call.Step.Run };
        journal.Write("begin", call.Key, details);
        try
        {
            await next();
        }
        finally
        {
            journal.Write("end", call.Key, details);
        }
    }
}
