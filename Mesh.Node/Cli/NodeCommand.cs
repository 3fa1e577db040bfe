using System.Collections.Immutable;
using System.CommandLine;
using Akka.Configuration;
using Mesh.Configuration;
using Mesh.Hosting;
using Mesh.Node.Startup;
using Mesh.Primitives;
using Mesh.Upstreams;

namespace Mesh.Node.Cli;

/// <summary>Runs the command line of <c>Mesh.Node</c>.</summary>
internal static class NodeCommand
{
    private static readonly string DefaultFile = Path.Combine(AppContext.BaseDirectory, "hocon", "node.conf");

    /// <summary>Parses the command line, runs it, and returns the exit code of the process.</summary>
    internal static Task<int> RunAsync(string[] args, CommandEnvironment around, NodeCustomization? extras = null) =>
        new NodeCommandLine(arguments => RunAsync(arguments, around, extras)).Root.Parse(args).InvokeAsync(
            new InvocationConfiguration
            {
                Output = around.Out,
                Error = around.Error,
                EnableDefaultExceptionHandler = false,
                ProcessTerminationTimeout = null, // StopSignals handles signals, with a graceful leave
            });

    private static async Task<int> RunAsync(NodeArguments arguments, CommandEnvironment around, NodeCustomization? extras)
    {
        try
        {
            return await ExecuteAsync(arguments, around, extras).ConfigureAwait(false);
        }
        catch (MeshConfigurationException fault) // a DLL in the folder services that can't add what it has
        {
            return Refuse(fault.Faults, around);
        }
    }

    private static async Task<int> ExecuteAsync(NodeArguments arguments, CommandEnvironment around, NodeCustomization? extras)
    {
        var files = arguments.Files.IsEmpty ? [DefaultFile] : arguments.Files;

        // From the beginning, since SIGHUP would end the process.
        using var reload = arguments is { Health: false, CheckConfig: false, CheckStoredData: false, Transfer: null }
            ? new Reload(() => ReadPlans(files, arguments.Nodes, around))
            : null;
        var (sources, faults) = ReadFiles(files);
        if (arguments.Health)
        {
            return await HealthProbe.RunAsync(arguments.HealthUrl, sources, around).ConfigureAwait(false);
        }

        var plans = ImmutableArray<NodePlan>.Empty;
        if (faults.IsEmpty)
        {
            (plans, faults) = NodePlans.Read(arguments.Nodes, sources, around.Environment);
        }

        if (arguments.CheckStoredData)
        {
            return faults.IsEmpty ? await CheckStoredDataAsync(plans[0], around, extras).ConfigureAwait(false) : Refuse(faults, around);
        }

        if (faults.IsEmpty && arguments.Transfer is { } transfer)
        {
            return await new StateTransfer(plans[0].Options.State, around).RunAsync(transfer).ConfigureAwait(false);
        }

        if (faults.IsEmpty)
        {
            faults = [.. plans.Select(plan => StoreFolder.FaultOf(plan.Upstreams.Http.Store)).OfType<string>().Distinct()];
        }

        if (!arguments.CheckConfig)
        {
            var endpoints = plans.SelectMany(plan => plan.Endpoints).ToArray();
            var taken = PortCheck.Find(endpoints);
            if (faults.IsEmpty && PortCheck.MayPass(taken))
            {
                taken = await PortCheck.WaitAsync(() => PortCheck.Find(endpoints), TimeProvider.System, around.Error.WriteLine)
                    .ConfigureAwait(false);
            }

            if (faults.IsEmpty && PortCheck.MayPass(taken))
            {
                return ExitCode.Removed; // another start may find the ports free; standard error shows what holds them
            }

            faults = [.. faults, .. taken.Select(fault => fault.Text)];
        }
        else if (faults.IsEmpty)
        {
            faults = await ServiceFaultsAsync(plans[0], extras).ConfigureAwait(false); // all nodes have the same services
        }

        if (!faults.IsEmpty)
        {
            return Refuse(faults, around);
        }

        plans = plans.SetItem(0, plans[0] with
        {
            Unread =
            [
                .. UnknownVariables.Find(sources, around.Variables, around.Environment).Select(variable => variable.ToString()),
                .. UnreadSections.Find(new SettingsReader(plans[0].Config, Config.Empty)).Select(section => section.ToString()),
            ],
        });
        if (around.IsTerminal)
        {
            plans = NodePlans.ForTerminal(plans);
        }

        return arguments.CheckConfig
            ? Report(plans, files, around)
            : await NodeGroup.RunAsync(plans, reload, around.Out, around.Error, extras).ConfigureAwait(false);
    }

    private static async Task<int> CheckStoredDataAsync(NodePlan plan, CommandEnvironment around, NodeCustomization? extras)
    {
        var host = new NodeHost(plan, extras);
        await using (host.ConfigureAwait(false))
        {
            return await host.Services.GetRequiredService<StoredDataCheck>().RunAsync(around.Out, around.Error).ConfigureAwait(false);
        }
    }

    private static async Task<ImmutableArray<string>> ServiceFaultsAsync(NodePlan plan, NodeCustomization? extras)
    {
        var host = new NodeHost(plan, extras);
        await using (host.ConfigureAwait(false))
        {
            return await ServiceCheck.RunAsync(host.Services).ConfigureAwait(false);
        }
    }

    private static (ImmutableArray<NodePlan> Plans, ImmutableArray<string> Faults) ReadPlans(
        ImmutableArray<string> files, int nodes, CommandEnvironment around)
    {
        var (sources, faults) = ReadFiles(files);
        return faults.IsEmpty ? NodePlans.Read(nodes, sources, around.Environment) : ([], faults);
    }

    private static (ImmutableArray<HoconSource> Sources, ImmutableArray<string> Faults) ReadFiles(ImmutableArray<string> files)
    {
        var sources = ImmutableArray.CreateBuilder<HoconSource>();
        var faults = ImmutableArray.CreateBuilder<string>();
        foreach (var file in files)
        {
            try
            {
                sources.Add(HoconSource.FromFile(file));
            }
            catch (Exception fault) when (fault is IOException or UnauthorizedAccessException or ArgumentException)
            {
                faults.Add($"--config is {file}; it must be a readable file ({fault.Message.TrimEnd('.')}).");
            }
        }

        return (sources.ToImmutable(), faults.ToImmutable());
    }

    private static int Refuse(ImmutableArray<string> faults, CommandEnvironment around)
    {
        foreach (var fault in faults)
        {
            around.Error.WriteLine(fault);
        }

        around.Error.WriteLine($"The configuration has {faults.Length} {(faults.Length == 1 ? "error" : "errors")}.");
        return ExitCode.BadConfiguration;
    }

    private static int Report(ImmutableArray<NodePlan> plans, ImmutableArray<string> files, CommandEnvironment around)
    {
        around.Out.WriteLine("The configuration is valid.");
        foreach (var line in ConfigReport.Lines(plans, files))
        {
            around.Out.WriteLine(line);
        }

        return ExitCode.Stopped;
    }
}
