using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Mesh.Analyzers;

/// <summary>Recognizes a delegate without a <c>StepContext</c> that is called only inside steps, as through a helper method.</summary>
internal sealed class StepCode(SourceCode code)
{
    /// <summary>How many variables and parameters a delegate may pass through. It also ends recursion.</summary>
    private const int MaxHops = 4;

    public bool RunsOnlyInSteps(IDelegateCreationOperation creation) => FlowsOnlyIntoSteps(creation, MaxHops);

    private bool FlowsOnlyIntoSteps(IOperation value, int hops) => hops > 0 && value.Parent switch
    {
        IArgumentOperation { Parameter: { ContainingSymbol: IMethodSymbol method } parameter } =>
            IsUsedOnlyInSteps(parameter, code.FindBody(method), hops - 1),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation declarator } =>
            IsUsedOnlyInSteps(declarator.Symbol, declarator.GetAncestors().Last(), hops - 1),
        _ => false,
    };

    private bool IsUsedOnlyInSteps(ISymbol variable, IOperation? scope, int hops)
    {
        var uses = scope?.Descendants()
            .Where(use =>
                ((use as ILocalReferenceOperation)?.Local ?? (ISymbol?)(use as IParameterReferenceOperation)?.Parameter).IsSame(variable))
            .ToArray() ?? [];
        return uses.Length > 0 && uses.All(use =>
            use.GetAncestors().Any(ancestor => ancestor.GetFunction()?.IsStep() == true) || FlowsOnlyIntoSteps(use, hops));
    }
}
