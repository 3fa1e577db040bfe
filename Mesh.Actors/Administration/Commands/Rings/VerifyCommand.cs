using System.Globalization;
using Mesh.Inspection;
using Microsoft.Extensions.DependencyInjection;

namespace Mesh.Administration;

/// <summary>
/// <c>mesh verify</c>: checks that all nodes route alike. Fails if they don't, so that it can serve as a health check.
/// </summary>
internal static class VerifyCommand
{
    public static CommandDefinition Definition { get; } = new(
        "verify",
        "Checks that all nodes compute the same owner for random keys, regardless of node health. "
        + "Fails if two nodes differ or a node does not answer.",
        [
            ArgumentDefinition.Switch("keys", "the number of keys per service, from 1 to 1000000", "100000", "-n", "--keys"),
            ArgumentDefinition.Switch("seed",
                "the random seed; the same seed selects the same keys (default: a new seed for each run)", null, "--seed"),
            ArgumentDefinition.Switch("service", "check only this service", null, "-s", "--service") with { Kind = ValueKinds.Service },
        ],
        Run)
    { Role = PbmRole.Viewer };

    private static async IAsyncEnumerable<Output> Run(CommandContext context)
    {
        var keys = Number(context, "keys", 1, OwnerDigests.MaxKeys) ?? throw new InvalidOperationException("it has a default");
        var clock = context.Services.GetRequiredService<TimeProvider>();
        var seed = Number(context, "seed", 0, long.MaxValue) ?? clock.GetTimestamp();
        var queryClient = context.Services.GetRequiredService<INodeQueryClient>();
        if (context.Services.GetRequiredService<IMeshState>() is { ClusterId: null, View.Self: null } alone)
        {
            throw new CommandFailedException(
                $"{alone.NodeName} is not in a cluster, so there are no nodes to compare. Run \"cluster status\" to see why.");
        }

        var known = await queryClient.AskAllAsync(NodeQueryKinds.Services, Nothing.Instance, context.Cancellation);
        string[] all = [.. known.SelectMany(one => one.Value?.Names ?? []).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        var services = context.Arguments.Value("service") is { } only
            ? all.Contains(only, StringComparer.Ordinal) ? [only] : throw new CommandFailedException(Unknown(only, all))
            : all;

        var verifier = new Verifier(queryClient, [.. known.Where(one => one.Value is not null).Select(one => one.Node)], seed);
        var results = new List<Verification>();
        foreach (var service in services)
        {
            results.Add(await verifier.VerifyAsync(service, (int)keys, context.Cancellation));
        }

        var silent = known.Where(one => one.Value is null).Select(one => (one.Node, one.Fault!));
        var table = new VerificationTable((int)keys, seed, [.. results], [.. silent]);
        yield return table.Output();
        if (table.Fault() is { } fault)
        {
            throw new CommandFailedException(fault);
        }
    }

    private static long? Number(CommandContext context, string name, long least, long most) => context.Arguments.Value(name) switch
    {
        null => null,
        var given when long.TryParse(given, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number >= least && number <= most => number,
        var given => throw new CommandFailedException($"--{name} is {given}; it must be a whole number from {least} to {most}."),
    };

    private static string Unknown(string service, string[] all) => all is []
        ? $"No node knows the service \"{service}\". The cluster has no services."
        : $"No node knows the service \"{service}\". Available services: {string.Join(", ", all)}.";
}
