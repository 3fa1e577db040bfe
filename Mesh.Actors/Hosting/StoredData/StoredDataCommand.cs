using System.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Mesh.Hosting;

/// <summary>Runs the <see cref="StoredDataCheck"/> instead of an application whose command line asks for it, and ends the process.</summary>
/// <remarks>
/// The check runs inside <c>Build</c>, where the tools of EF Core also stop an application. The container can then supply a data source, and
/// neither hosted services nor the application's code after <c>Build</c>, such as its migrations, have run.
/// </remarks>
internal sealed class StoredDataCommand : IObserver<DiagnosticListener>, IObserver<KeyValuePair<string, object?>>
{
    private const string HostBuilt = "HostBuilt";

    /// <summary>Does nothing unless the command line has the option.</summary>
    public static void AddIfRequested(IServiceCollection services)
    {
        var arguments = Environment.GetCommandLineArgs();
        if (!arguments.Contains(StoredDataCheck.Option))
        {
            return;
        }

        // The host's configuration takes the next argument as the option's value, and that argument may name the store.
        if (arguments[^1] != StoredDataCheck.Option)
        {
            Console.Error.WriteLine($"Failed to check the stored data: {StoredDataCheck.Option} must be the last argument.");
            Environment.Exit(StoredDataCheck.Incomplete);
        }

        _ = DiagnosticListener.AllListeners.Subscribe(new StoredDataCommand());

        // A host that does not announce its build must not start the node either.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider =>
        {
            RunAndExit(provider.GetRequiredService<StoredDataCheck>());
            throw new UnreachableException();
        }));
    }

    /// <summary>Ends a process without a node if its command line has the option. The process would otherwise run as usual.</summary>
    public static void ExitIfRequested()
    {
        if (Environment.GetCommandLineArgs().Contains(StoredDataCheck.Option))
        {
            Console.Error.WriteLine("Failed to check the stored data: this application has no node. Run the check in the application that calls AddMesh.");
            Environment.Exit(StoredDataCheck.Incomplete);
        }
    }

    public void OnNext(DiagnosticListener value)
    {
        if (value.Name == "Microsoft.Extensions.Hosting")
        {
            _ = value.Subscribe(this, static (string name) => name == HostBuilt);
        }
    }

    public void OnNext(KeyValuePair<string, object?> value)
    {
        if (value is { Key: HostBuilt, Value: IHost host } && host.Services.GetService<StoredDataCheck>() is { } check)
        {
            RunAndExit(check);
        }
    }

    public void OnCompleted()
    {
    }

    public void OnError(Exception error)
    {
    }

    private static void RunAndExit(StoredDataCheck check) =>
        Environment.Exit(Task.Run(() => check.RunAsync(Console.Out, Console.Error)).GetAwaiter().GetResult());
}
