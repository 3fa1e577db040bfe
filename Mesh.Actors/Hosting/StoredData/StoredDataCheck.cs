using System.Data.Common;
using Mesh.Configuration;
using Mesh.Contracts;
using Mesh.Keys;
using Mesh.Storage;
using Mesh.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;

namespace Mesh.Hosting;

/// <summary>Lists the stored values that this build of the application would refuse. It only reads the store, and needs no node.</summary>
/// <param name="options">The node's services and JSON options.</param>
/// <param name="classes">The typed services.</param>
/// <param name="contextTypes">The registered context types.</param>
/// <param name="store">The configured store; null if there is none.</param>
internal sealed class StoredDataCheck(MeshOptions options, IReadOnlyList<ServiceClass> classes, ContextTypes contextTypes, IStoreProvider? store)
{
    /// <summary>The command-line option that runs the check.</summary>
    public const string Option = "--check-stored-data";

    /// <summary>The exit code if the check could not read the whole store.</summary>
    public const int Incomplete = 2;

    private const int ValuesRefused = 1;

    /// <summary>Writes one line for each refused value to the output, and a summary to the errors. Returns the exit code.</summary>
    public async Task<int> RunAsync(TextWriter output, TextWriter errors)
    {
        try
        {
            var provider = store ?? throw new StoreRefusedException($"no store is configured. Set {StoreSettings.Postgres}.");
            return await ListAsync(provider, output, errors).ConfigureAwait(false) == 0 ? 0 : ValuesRefused;
        }
        catch (Exception exception) when (exception is StoreRefusedException or DbException or TimeoutException or IOException)
        {
            await errors.WriteLineAsync($"Failed to check the stored data: {exception.Message}").ConfigureAwait(false);
            return Incomplete;
        }
    }

    private async Task<long> ListAsync(IStoreProvider provider, TextWriter output, TextWriter errors)
    {
        var checks = options.Services.Where(service => service.Type is not null).ToDictionary(service => service.Name, CreateCheck);
        var otherServices = new SortedSet<string>(StringComparer.Ordinal);
        var (rows, refused) = (0L, 0L);
        await foreach (var item in provider.ScanAsync().ConfigureAwait(false))
        {
            if (!checks.TryGetValue(item.Key.Service, out var check))
            {
                otherServices.Add(item.Key.Service);
                continue;
            }

            rows++;
            foreach (var (value, problem) in check.FindProblems(item))
            {
                refused++;
                await output.WriteLineAsync($"{item.Key.Service}\t{item.Key.Key}\t{value}\t{problem}".ReplaceLineEndings(" "))
                    .ConfigureAwait(false);
            }
        }

        foreach (var (service, check) in checks.OrderBy(check => check.Key, StringComparer.Ordinal))
        {
            foreach (var (member, count) in check.UnknownMembers)
            {
                await errors.WriteLineAsync($"Unknown member, not refused: {member} of '{service}'. Values: {count}.").ConfigureAwait(false);
            }
        }

        otherServices.Remove(PauseRow.Key.Service);
        if (otherServices.Count > 0)
        {
            await errors.WriteLineAsync($"Not checked, because this application lacks their services: {string.Join(", ", otherServices)}.")
                .ConfigureAwait(false);
        }

        await errors.WriteLineAsync($"Checked {provider.DisplayName}. Rows: {rows}. Refused values: {refused}.").ConfigureAwait(false);
        return refused;
    }

    private ServiceDataCheck CreateCheck(ServiceDefinition definition)
    {
        var service = classes.FirstOrDefault(service => service.Contract.Name == definition.Name);
        var silent = new CallWarnings(new NodeContext(options.Node.Name, TimeProvider.System, NullLogger.Instance));
        var calls = service is null ? null : new CallCheck(service, contextTypes, silent, options.Node.Name);
        var state = definition.IsDurable ? DurableServices.FindStateType(definition) : null;

        // Mesh keeps its own types compatible, and its own services also have rows of other formats.
        return new(state?.Assembly == typeof(StoredDataCheck).Assembly ? null : state, service, calls, options.Json);
    }
}
