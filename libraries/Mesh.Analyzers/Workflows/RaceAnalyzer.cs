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

        var receives = Expand(race).Where(part => IsPendingReceive(part) && !HasOwnToken(part) && !IsAwaitedAgain(part, race));
        if (receives.Any() && !EndsItsScope(race))
        {
            context.ReportDiagnostic(new Finding(WorkflowRules.OpenLoser, race).ToDiagnostic(isAtEnd: false));
        }
    }

    /// <summary>Returns the parts of an expression, and those of the declarations of its local variables.</summary>
    private static IEnumerable<IOperation> Expand(IOperation expression)
    {
        var locals = GetLocals(expression).ToArray();
        return expression.Descendants().Concat(expression.GetAncestors().Last().Descendants().OfType<IVariableDeclaratorOperation>()
            .Where(declarator => locals.Any(local => local.IsSame(declarator.Symbol)))
            .SelectMany(declarator => declarator.Descendants()));
    }

    private static IEnumerable<ILocalSymbol> GetLocals(IOperation expression) =>
        expression.DescendantsAndSelf().OfType<ILocalReferenceOperation>().Select(reference => reference.Local);

    private static ILocalSymbol? FindVariable(IOperation value) => (value.Parent?.Parent as IVariableDeclaratorOperation)?.Symbol;

    private static bool IsPendingReceive(IOperation operation) =>
        operation is IInvocationOperation { TargetMethod.Name: "ReceiveAsync" or "ReceiveRequestAsync" } receive
        && receive.TargetMethod.ContainingType.IsContext()
        && !receive.GetAncestors().TakeWhile(ancestor => ancestor is not (IBlockOperation or IInvocationOperation))
            .Any(ancestor => ancestor is IAwaitOperation);

    /// <summary>A receive with the token of a <c>CancellationTokenSource</c> counts as ended by the code.</summary>
    private static bool HasOwnToken(IOperation receive) =>
        Expand(receive).Any(part => part.Type.Is("System.Threading", "CancellationTokenSource"));

    /// <summary>Whether a loop races the same receive again, or a later statement of the receive's block always awaits it.</summary>
    private static bool IsAwaitedAgain(IOperation receive, IOperation race)
    {
        if (FindVariable(receive) is not { } variable)
        {
            return false;
        }

        var block = receive.GetAncestors().FirstOrDefault(ancestor => ancestor is IBlockOperation);
        return race.GetAncestors().TakeWhile(ancestor => ancestor != block).Any(ancestor => ancestor is ILoopOperation)
            || block.Descendants().OfType<IAwaitOperation>().Any(wait =>
                Follows(wait, race) && wait.Operation is ILocalReferenceOperation task && task.Local.IsSame(variable)
                && !wait.GetAncestors().TakeWhile(ancestor => ancestor != block).Any(IsBranch));

        static bool IsBranch(IOperation operation) =>
            operation is IBlockOperation or IConditionalOperation or ISwitchOperation or ISwitchExpressionOperation;
    }

    /// <summary>Whether the workflow, the round or the contender ends after a race, without waiting for anything but the winner.</summary>
    private static bool EndsItsScope(IOperation race)
    {
        var inner = race.GetAncestors().TakeWhile(part => part is not (IAnonymousFunctionOperation or ILocalFunctionOperation)).ToArray();
        if (inner.Length == 0 || inner.Any(part => part is ILoopOperation) || !EndsItsWaits(inner[inner.Length - 1]))
        {
            return false;
        }

        var racers = GetLocals(race).Append(race.Parent is IAwaitOperation result ? FindVariable(result) : null).ToArray();
        return inner[inner.Length - 1].Descendants().OfType<IAwaitOperation>().Where(wait => Follows(wait, race)).All(wait =>
            wait.Operation is ILocalReferenceOperation task && racers.Any(racer => racer.IsSame(task.Local)));
    }

    private static bool EndsItsWaits(IOperation body) => body.Parent is null
        ? body.SemanticModel?.GetDeclaredSymbol(body.Syntax) is IMethodSymbol method
            && method.Name.EndsWith("RunAsync", StringComparison.Ordinal) && method.ContainingType.IsWorkflow()
        : body.Parent is IAnonymousFunctionOperation
            && body.GetAncestors().OfType<IInvocationOperation>().FirstOrDefault()?.TargetMethod is { } owner
            && owner.Name is "LoopAsync" or "RaceAsync" && owner.ContainingType.IsContext();

    private static bool Follows(IOperation later, IOperation earlier) => later.Syntax.SpanStart >= earlier.Syntax.Span.End;
}
