using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Reports a receive in <c>Task.WhenAny</c> that nothing ends if it loses.</summary>
/// <remarks>It recognizes a receive in the arguments, or in the declaration of a local variable. A node reports what it misses.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
public sealed class RaceAnalyzer : DiagnosticAnalyzer
{
    /// <inheritdoc/>
    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [WorkflowRules.OpenLoser.Now];

    /// <inheritdoc/>
    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Analyze, OperationKind.Invocation);
    }

    private static void Analyze(OperationAnalysisContext context)
    {
        if (context.Operation is not IInvocationOperation { TargetMethod.Name: "WhenAny" } race
            || !race.TargetMethod.ContainingType.Is("System.Threading.Tasks", "Task"))
        {
            return;
        }

        var locals = race.Descendants().OfType<ILocalReferenceOperation>().Select(reference => reference.Local).ToArray();
        var initializers = race.GetAncestors().Last().Descendants().OfType<IVariableDeclaratorOperation>()
            .Where(declarator => locals.Contains(declarator.Symbol, SymbolEqualityComparer.Default))
            .SelectMany(declarator => declarator.Descendants());
        if (race.Descendants().Concat(initializers).Any(IsOpenReceive))
        {
            context.ReportDiagnostic(new Finding(WorkflowRules.OpenLoser, race).ToDiagnostic(isAtEnd: false));
        }
    }

    /// <summary>A receive with the token of a <c>CancellationTokenSource</c> counts as ended by the code.</summary>
    private static bool IsOpenReceive(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "ReceiveAsync" or "ReceiveRequestAsync" } receive
        && receive.TargetMethod.ContainingType.IsContext()
        && !receive.GetAncestors().TakeWhile(ancestor => ancestor is not (IBlockOperation or IInvocationOperation))
            .Any(ancestor => ancestor is IAwaitOperation)
        && !receive.Descendants().Any(part => part.Type.Is("System.Threading", "CancellationTokenSource"));
}
