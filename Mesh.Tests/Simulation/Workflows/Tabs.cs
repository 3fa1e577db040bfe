using Mesh.Workflows;

namespace Mesh.Tests.Simulation.Workflows;

[MeshService("tab")]
internal interface ITab : IWorkflow<TabInput, int>, IWorkflowView<TabView>, IWorkflowControl<TabInput>
{
    [StartsInstance]
    ValueTask<int> Open(TabInput input, TabItem item);

    /// <summary>Returns the total.</summary>
    ValueTask<int> Add(TabItem item);
}

/// <param name="Number">The number of the instance.</param>
/// <param name="Run">1, or 2 after the restart.</param>
/// <param name="IsChild">Whether the instance only returns its run.</param>
internal sealed record TabInput(int Number, int Run, bool IsChild = false);

internal sealed record TabItem(int Cents);

internal sealed record TabView(int Run, int Total);

/// <summary>The code of the steps, which runs in the simulated world.</summary>
internal interface ITabSteps
{
    Task PrintAsync(string key, TabInput input, StepContext step);

    void Review(string key, TabInput input);
}

/// <summary>Has a view, answers requests, and runs a limited step with checkpoints. Its callers retry and restart it.</summary>
internal sealed class TabWorkflow(ITabSteps steps) : IWorkflowDefinition<TabInput, int>
{
    public const string Limit = "printer";

    public static bool HasChild(int number) => number % 5 == 0;

    public async Task<int> RunAsync(IWorkflowContext context, TabInput input, CancellationToken cancellationToken)
    {
        if (input.IsChild)
        {
            return input.Run;
        }

        var total = 0;
        for (var item = 0; item < 3; item++)
        {
            var request = await context.ReceiveRequestAsync<TabItem, int>($"item {item}", cancellationToken);
            await context.SleepAsync($"think {item}", TimeSpan.FromSeconds(0.3 * item), cancellationToken);
            total += request.Value.Cents;
            context.SetView(new TabView(input.Run, total));
            request.Reply(total);
        }

        var options = new StepOptions { Limit = Limit, Partition = $"table {input.Number % 4}" };
        await context.StepAsync("print", step => steps.PrintAsync(context.Key, input, step), options, cancellationToken);
        await context.StepAsync("review", _ => steps.Review(context.Key, input), cancellationToken);
        var run = HasChild(input.Number)
            ? await context.To<ITab>($"{context.Key}-child{input.Run}").RunAsync("child", input with { IsChild = true }, cancellationToken)
            : input.Run;
        return (1_000 * run) + total;
    }
}
