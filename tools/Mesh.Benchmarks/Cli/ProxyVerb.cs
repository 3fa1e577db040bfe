using System.CommandLine;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Mesh.Benchmarks.Cli;

/// <summary><c>proxy</c>: what a caller would gain from a generated class in place of a <see cref="DispatchProxy"/>.</summary>
internal static class ProxyVerb
{
    private const int Rounds = 300;
    private const int Calls = 20_000; // few enough for some rounds to have a processor to themselves

    internal interface ICart
    {
        ValueTask<int> Add(string sku, int count, CancellationToken cancellation);
    }

    internal static Command Command { get; } = Create();

    private static Command Create()
    {
        var command = new Command("proxy", "The time and memory that a call spends in its proxy, beside a class that is written out.");
        command.SetAction(_ =>
        {
            (string Name, ICart Cart)[] contenders =
                [("DispatchProxy", DispatchProxy.Create<ICart, Dispatched>()), ("class", new Written())];
            var rounds = Enumerable.Range(0, Rounds).SelectMany(_ => contenders, (_, one) => (one.Name, Cost: Measure(one.Cart)));
            foreach (var contender in rounds.GroupBy(round => round.Name, round => round.Cost))
            {
                var (nanoseconds, bytes) = contender.Min();
                Console.Out.WriteLine(string.Create(
                    CultureInfo.InvariantCulture, $"{contender.Key}: {nanoseconds:0} ns and {bytes} B for a call, in the fastest round"));
            }
        });
        return command;
    }

    [SuppressMessage("Reliability", "CA2012", Justification = "The task is complete; to await it would be measured, too.")]
    private static (double Nanoseconds, long Bytes) Measure(ICart cart)
    {
        var (allocated, began) = (GC.GetAllocatedBytesForCurrentThread(), Stopwatch.GetTimestamp());
        for (var call = 0; call < Calls; call++)
        {
            _ = cart.Add("tea", call, default).IsCompleted;
        }

        return (Stopwatch.GetElapsedTime(began).TotalNanoseconds / Calls, (GC.GetAllocatedBytesForCurrentThread() - allocated) / Calls);
    }

    [SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it when it runs.")]
    internal class Dispatched : DispatchProxy
    {
        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => new ValueTask<int>((int)args![1]!);
    }

    private sealed class Written : ICart
    {
        [MethodImpl(MethodImplOptions.NoInlining)]
        public ValueTask<int> Add(string sku, int count, CancellationToken cancellation) => new(count);
    }
}
